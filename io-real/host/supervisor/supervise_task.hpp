// The supervisor's main routine (supervise.hpp), shared by the agent binary and the standalone supervisor.
#pragma once

namespace io_real::host {

/// Reads the spec from stdin, supervises the task until it ends, and exits the process.
[[noreturn]] void supervise_task();

}  // namespace io_real::host
