// Formats CPU core lists in the cpuset syntax used by the kernel and container engines.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace core::model {

/// Formats cores as ranges, such as "0-2,5".
std::string core_ranges(std::vector<std::uint16_t> cores);

}  // namespace core::model
