#include "core/drivers/exec/id_ranges.hpp"
#include "core/base/text.hpp"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

namespace core::drivers::exec {
namespace {

std::string_view range_error_of(std::string_view range) {
  constexpr std::string_view not_valid = "range bound not valid";
  const auto dash = range.find('-');
  const auto first = base::parse_number<std::uint32_t>(range.substr(0, dash));
  if (!first) return not_valid;
  if (dash == std::string_view::npos) return "";
  const auto last = base::parse_number<std::uint32_t>(range.substr(dash + 1));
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
