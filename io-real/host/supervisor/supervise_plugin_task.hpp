// The supervisor of a task that an external driver runs. It has no child. It mounts the task's chroot, copies the log
// FIFOs to rotated files, and stops the processes in the task's cgroup when the host shuts down.
//
// It writes an ordinary task record that names the supervisor itself as the task, so the code that finds and removes
// tasks needs no second case. The order SIGKILL makes it kill the cgroup, copy the remaining output and exit.
#pragma once

#include <string>

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

/// The FIFO's name in `alloc/logs`, as in Nomad. `stream` is "stdout" or "stderr".
inline std::string log_fifo_name(const std::string& task, const char* stream) {
  return '.' + task + '.' + stream + ".fifo";
}

/// `spec.cgroups` lists the task's cgroups, which exist already. The first is used to kill it.
[[noreturn]] void supervise_plugin_task(SupervisorSpec spec);

}  // namespace io_real::host
