// Tells the agent how a task has ended, without a disk and without a new descriptor.
//
// A supervisor keeps both ends of a pipe, and writes the task's last record to it before it stores that record. The
// read end is its descriptor 0, so any agent can open it through /proc while the task runs.
#pragma once

#include <sys/types.h>

#include <optional>

#include "core/world/host.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// For the supervisor. Returns the write end, or an empty Fd with errno set.
Fd make_end_notice();

/// Returns an empty Fd if the supervisor has no such pipe, like those of release 0.5.0, or if it cannot be opened. The
/// caller must know that the PID has not been reused.
Fd open_end_notice(pid_t supervisor);
/// Returns nullopt if the supervisor has written nothing. The notice can be read only once.
std::optional<core::world::TaskExited> read_end_notice(int notice, const core::world::TaskKey& key);

}  // namespace io_real::host
