#include "core/drivers/exec/id_ranges.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>

#include <fmt/format.h>

namespace core::drivers::exec {
namespace {

std::optional<std::uint32_t> number(std::string_view text) {
  std::uint32_t value = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  if (read.ec != std::errc{} || read.ptr != text.data() + text.size()) return std::nullopt;
  return value;
}

std::string_view range_error_of(std::string_view range) {
  constexpr std::string_view not_valid = "range bound not valid";
  const auto dash = range.find('-');
  const auto first = number(range.substr(0, dash));
  if (!first) return not_valid;
  if (dash == std::string_view::npos) return "";
  const auto last = number(range.substr(dash + 1));
  if (!last) return not_valid;
  return *first > *last ? "lower bound cannot be greater than upper bound" : "";
}

}  // namespace

std::string check_id_ranges(std::string_view name, std::string_view list) {
  while (!list.empty()) {
    const auto length = std::min(list.find(','), list.size());
    const auto range = list.substr(0, length);
    if (const auto trouble = range_error_of(range); !trouble.empty())
      return fmt::format("invalid range {} \"{}\": {}", name, range, trouble);
    list.remove_prefix(std::min(length + 1, list.size()));
  }
  return "";
}

}  // namespace core::drivers::exec
