// Re-executes this binary as a helper process. This is thread-safe, and runs the same version even if the file has been
// replaced.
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

/// Whether a helper starts with all signals blocked or with none.
enum class HelperSignals { blocked, taken };

/// Executes this binary with `args`, in a new session and with an empty environment. It inherits only `descriptors`, as
/// 0, 1, ... (-1 for none). Returns 0 or an errno.
int spawn_helper(std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                 HelperSignals signals = HelperSignals::blocked);

/// Like spawn_helper, for another program. `path` is resolved after the descriptors are set up.
int spawn_program(const char* path, std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                  HelperSignals signals);

}  // namespace io_real::host
