#include "simulator/scenario/problem.hpp"

#include <fmt/format.h>

namespace simulator {

std::string Problem::text(std::string_view file) const {
  std::string out = fmt::format("{}:{}:{}: found {}, expected {}", file, place.line, place.column, found, wanted);
  if (!hint.empty()) out += fmt::format(" (did you mean {}?)", hint);
  return out;
}

std::string one_of(const std::vector<std::string_view>& words) {
  std::string out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (i > 0) out += i + 1 == words.size() ? " or " : ", ";
    out += words[i];
  }
  return out;
}

}  // namespace simulator
