// This program once more, as a helper process of its own: safe with threads, and the same version as we are even while
// the file is being replaced.
#pragma once

#include <sys/types.h>

#include <initializer_list>
#include <string>
#include <vector>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// A descriptor for `spawn_helper` that cannot be closed by the placing of another. Empty with errno set when there is
/// no number left.
Fd lifted(Fd low);

/// A file in memory that holds `bytes`, to be read from its beginning; lifted.
Fd memory_file(const std::string& bytes);

/// Whether a helper begins with all signals blocked, to take them when it is ready to, or with none.
enum class HelperSignals { blocked, taken };

/// Executes this program with `args` after its name, in a session of its own, with these descriptors as its 0, 1, ...
/// (-1: none) and no others, and an empty environment. 0 or errno.
int spawn_helper(std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                 HelperSignals signals = HelperSignals::blocked);

/// The same for another program. `path` is looked up when the descriptors are in their places.
int spawn_program(const char* path, std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                  HelperSignals signals);

}  // namespace io_real::host
