// The mount that an external driver's task has in the host's namespace: a chroot on the task's directory, or a bind of
// that directory in `alloc_mounts_dir` for "unveil". The file `mount` beside the task's record names the mount point.
// It is written first, so that every mount can be found after a crash.
//
// On failure, the functions that return bool set errno.
#pragma once

#include <expected>
#include <filesystem>

#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {

bool note_task_mount(const std::filesystem::path& records, const std::filesystem::path& point);

/// Binds the task's directory at `point`, and the shared directory in it. Only `user` can enter it.
std::expected<void, LaunchError> unveil_task(const std::filesystem::path& task_dir, const std::filesystem::path& point,
                                             const TaskUser& user);

/// Detaches the noted mount with everything below it. It succeeds if there is none.
bool unmount_task(const std::filesystem::path& records);

}  // namespace io_real::host
