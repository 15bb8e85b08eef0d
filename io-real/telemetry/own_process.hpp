// Reads statistics of this process from /proc.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "io-real/telemetry/pprof.hpp"

namespace io_real::telemetry {

/// Keys are the metric names of Prometheus' process collector. Unreadable values are omitted.
std::map<std::string, double> process_figures();
/// The arguments, separated by NUL.
std::string command_line();
std::vector<Mapping> executable_mappings();
/// Resident memory per mapping.
Profile memory_profile();
/// Each thread with its state, and the kernel function that it waits in.
Profile thread_profile();

}  // namespace io_real::telemetry
