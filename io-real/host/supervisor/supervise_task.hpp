// The life of a supervisor (supervise.hpp), in whichever program it runs.
#pragma once

namespace io_real::host {

/// Reads the spec from descriptor 0, runs the task, and ends the process.
[[noreturn]] void supervise_task();

}  // namespace io_real::host
