// Builds an isolated task's root from its task directory, with the host's programs, /alloc, volumes, /dev, /proc and
// /sys.
//
// Host directories are mounted as overlays instead of being copied. The task's writes go to its task directory (changes
// to /etc are in "etc") and survive restarts. Without overlayfs, the mounts are read-only. The task can read only the
// files that its user can read on the host (host_view.hpp).
//
// The mounts of enter_task_root are in a private mount namespace, invisible to the host. They disappear when the task's
// last process exits, even if the task or its supervisor is killed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

/// Moves the calling process into the task's root, with new mount and cgroup namespaces and optionally an IPC
/// namespace. The process must be PID 1 of its PID namespace, unless the task uses the host's PID namespace. Returns ""
/// on success. On failure, returns the name of the failed step and sets errno. Non-fatal problems are added to
/// `warnings`.
std::string enter_task_root(const IsolationSpec& spec, const std::optional<TaskUser>& user,
                            std::vector<std::string>& warnings);

/// Mounts the host's paths and /alloc on the task directory in the host's namespace, for an external driver to use as a
/// chroot. The calling process must have one thread. Detaching the task directory removes all of the mounts. The result
/// is as above.
std::string mount_task_root(const IsolationSpec& spec, const std::optional<TaskUser>& user,
                            std::vector<std::string>& warnings);

}  // namespace io_real::host
