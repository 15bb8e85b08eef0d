// What /proc says about this process.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "io-real/telemetry/pprof.hpp"

namespace io_real::telemetry {

/// By the names of Prometheus' process collector. What cannot be read is left out.
std::map<std::string, double> process_figures();
/// The arguments, separated by NUL.
std::string command_line();
std::vector<Mapping> executable_mappings();
/// Resident memory by what is mapped.
Profile memory_profile();
/// Each thread with its state, and the kernel function that it waits in.
Profile thread_profile();

}  // namespace io_real::telemetry
