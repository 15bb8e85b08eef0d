// Samples the stacks of all threads of this process, 100 times for each second of CPU time.
#pragma once

#include <expected>
#include <functional>
#include <string>

#include "io-real/telemetry/pprof.hpp"

namespace io_real::telemetry {

/// Samples until `pause` returns false. `pause` should return every few tenths of a second, because samples are
/// collected between calls to it. Only one profile can be taken at a time.
std::expected<Profile, std::string> cpu_profile(const std::function<bool()>& pause);

}  // namespace io_real::telemetry
