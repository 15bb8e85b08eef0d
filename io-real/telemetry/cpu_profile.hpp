// Samples the stacks of all threads of this process, 100 times for each second of CPU time.
#pragma once

#include <expected>
#include <functional>
#include <string>

#include "io-real/telemetry/pprof.hpp"

namespace io_real::telemetry {

/// Samples until `pause` returns false. It should return every few tenths of a second: samples are collected between
/// its calls. One profile at a time can be taken.
std::expected<Profile, std::string> cpu_profile(const std::function<bool()>& pause);

}  // namespace io_real::telemetry
