// Finds a task's command and working directory, without following a symlink out of its root.
#pragma once

#include <string>
#include <vector>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Changes to the directory `path` inside the root. Returns false and sets errno on failure; ELOOP or EXDEV means that
/// the path escapes.
bool enter_folder_in_root(const std::string& path);

/// Returns the paths at which to look for a command in the task directory. For "x" or "/x", they are "/local/x" and
/// "/x".
std::vector<std::string> places_of_command(const std::string& command);

/// Looks for a command in /local, in / and, for a bare name, in the standard directories, and makes it executable.
/// Returns "" if it is not found (errno 0) or the search failed.
std::string find_command_in_root(const std::string& command);

/// Sets the execute bits, as Nomad does, because artifacts often lack them. Returns false and sets errno if this is not
/// a regular file or a transient error occurred.
bool make_executable(const Fd& file);

}  // namespace io_real::host
