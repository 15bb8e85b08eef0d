// Reads statistics of this process from /proc.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "io-real/telemetry/pprof.hpp"

namespace io_real::telemetry {

/// Returns this process's statistics, keyed by the metric names of Prometheus' process collector. Values that cannot be
/// read are omitted.
std::map<std::string, double> process_figures();
/// Returns the process's command-line arguments, separated by NUL bytes.
std::string command_line();
std::vector<Mapping> executable_mappings();
/// Returns a profile of resident memory per mapped file.
Profile memory_profile();
/// Returns a profile that lists each thread, its state and the kernel function that it is waiting in.
Profile thread_profile();

}  // namespace io_real::telemetry
