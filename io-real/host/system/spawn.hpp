// Starts helper processes, usually by re-executing this binary. The functions are thread-safe. A re-executed helper
// runs the agent's version even if the binary on disk has been replaced.
#pragma once

#include <sys/types.h>

#include <initializer_list>
#include <string>
#include <vector>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Moves a descriptor above the numbers that `spawn_helper` assigns, so it cannot be overwritten. Returns an empty Fd
/// and sets errno if none is free.
Fd lifted(Fd low);

/// Returns a memfd that contains `bytes`, positioned at the start. The descriptor has been passed through lifted().
Fd memory_file(const std::string& bytes);

/// Whether a helper starts with all signals blocked (`blocked`) or unblocked (`taken`).
enum class HelperSignals { blocked, taken };

/// Executes this binary with `args` in a new session, with no environment variables except LD_LIBRARY_PATH. The helper
/// inherits only `descriptors`, renumbered from 0; an entry of -1 opens /dev/null. Returns 0 or an errno.
int spawn_helper(std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                 HelperSignals signals = HelperSignals::blocked);

/// Like spawn_helper, for another program. `path` is resolved after the descriptors are set up.
int spawn_program(const char* path, std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                  HelperSignals signals);

/// Executes a program that is not ours in a new session, in the agent's working directory and with default signal
/// handling. `argv[0]` is its path, and `env` holds "NAME=value". Returns 0 or an errno.
int spawn_command(std::vector<std::string> argv, std::vector<std::string> env, std::initializer_list<int> descriptors,
                  pid_t& pid);

}  // namespace io_real::host
