// Builds an isolated task's root from its task directory, with the host's programs, /alloc, volumes, /dev, /proc and
// /sys.
//
// Host directories are mounted as overlays instead of being copied. The task's writes go to its task directory (changes
// to /etc are in "etc") and survive restarts. Without overlayfs, the mounts are read-only. The task can read only the
// files that its user can read on the host (host_view.hpp).
//
// All mounts are in a private mount namespace, invisible to the host. They disappear when the task's last process
// exits, even if the task or its supervisor is killed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Moves the calling process into the task's root, with new mount and cgroup namespaces and optionally an IPC
/// namespace. The process must be PID 1 of its PID namespace, unless the task uses the host's PID namespace. Returns ""
/// on success. On failure, returns the name of the failed step and sets errno. Non-fatal problems are added to
/// `warnings`.
std::string enter_task_root(const IsolationSpec& spec, const std::optional<TaskUser>& user,
                            std::vector<std::string>& warnings);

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
