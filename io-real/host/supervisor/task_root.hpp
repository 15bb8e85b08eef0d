// A root folder of a task's own: its folder, and in it the host's programs, /alloc, volumes, /dev, /proc and /sys.
//
// Nothing is copied. The host's folders are mounted such that the task can write to them without changing the host:
// overlayfs keeps what it writes in the task's folder ("etc" there is what it changed of /etc), and restarts find it
// again. Where the kernel cannot do that, they are read-only. The task reads of them only what its user could read on
// the host (host_view.hpp).
//
// All mounts are in a mount namespace that no other process is in. They are gone when the task's last process is, in
// whatever way it or its supervisor ends, and the host never sees them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// The calling process leaves the host's root for its own, with new mount and cgroup namespaces, and an IPC namespace
/// if the task is to have one. It has to be the first process of its PID namespace unless it shares the host's.
/// "" or what failed, with errno set. `warnings` gets what the task has to do without.
std::string enter_task_root(const IsolationSpec& spec, const std::optional<TaskUser>& user,
                            std::vector<std::string>& warnings);

/// Makes `path` of the root the working directory. False with errno set; ELOOP or EXDEV: it would lead out.
bool enter_folder_in_root(const std::string& path);

/// Where every task looks for its command, absolute or not, as paths from the task's folder: "/local/x", "/x".
std::vector<std::string> places_of_command(const std::string& command);

/// The file that a command means within the root: in /local, in /, or, if it is a bare name, in the usual folders.
/// Gives it the right to be executed. "" when there is none (errno 0), or when an error may have hidden it.
std::string find_command_in_root(const std::string& command);

/// Artifacts often lose their x bit on the way, and Nomad gives it back. False with errno set if this is no regular
/// file, or after an error that may pass.
bool make_executable(const Fd& file);

}  // namespace io_real::host
