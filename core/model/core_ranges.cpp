#include "core/model/core_ranges.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace core::model {

std::string core_ranges(std::vector<std::uint16_t> cores) {
  std::sort(cores.begin(), cores.end());
  std::string out;
  for (std::size_t i = 0; i < cores.size();) {
    std::size_t last = i;
    while (last + 1 < cores.size() && cores[last + 1] == cores[last] + 1) ++last;
    if (!out.empty()) out += ',';
    out += last == i ? std::to_string(cores[i]) : fmt::format("{}-{}", cores[i], cores[last]);
    i = last + 1;
  }
  return out;
}

}  // namespace core::model
