// A small standalone supervisor that needs only the C library. It is embedded in the agent and executed from a memfd.
// Executing the agent binary instead would load twenty libraries per task, which dominates the cost of a short task and
// uses over a megabyte of memory.
#pragma once

#include <sys/types.h>

#include <span>
#include <string>
#include <vector>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// The inherited descriptor of the supervisor's executable.
inline constexpr int supervisor_program_fd = 3;

/// Returns the embedded supervisor executable. The build generates this function. The result is empty in builds with
/// sanitizers, whose runtime is linked into the agent.
std::span<const unsigned char> supervisor_program_bytes();

/// Returns a sealed memfd that contains the program, or an empty Fd if no program is embedded or the memfd cannot be
/// created.
Fd open_supervisor_program();

/// Starts `program` like spawn_helper(). If `program` is empty or cannot be executed, starts the agent binary instead.
/// Returns 0 or an errno.
int spawn_supervisor(const Fd& program, const std::vector<std::string>& args, const Fd& spec, const Fd& report,
                     pid_t& pid);

}  // namespace io_real::host
