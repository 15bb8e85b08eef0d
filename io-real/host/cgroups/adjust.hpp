// Updates the cgroups of a running task. These calls block, so run them on a worker thread.
#pragma once

#include <optional>
#include <string>

#include "core/world/host.hpp"
#include "io-real/host/tasks/launch.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {

/// Returns the parent cgroup that the task was started in, possibly by another release or configuration.
std::string cgroup_parent_of(const LaunchPad& pad, const core::world::TaskKey& key, const TaskRecord& record);

/// Returns the cores to assign to a task that is no longer pinned. An explicit list is needed, because the kernel
/// rejects an empty cpuset for a cgroup with processes. Returns "" if the task was never pinned, or nullopt with errno
/// set on failure.
std::optional<std::string> cores_to_release_to(const CgroupMounts& mounts, const std::string& parent,
                                               const core::world::TaskKey& key);

/// Applies new limits to a running task. The task stays in its current cgroups, because the kernel would not move its
/// memory accounting to a new one. With cgroup v1 it may join additional cgroups that its supervisor does not track.
core::world::TaskAdjusted adjust_task(const LaunchPad& pad, TaskScope& scope, const core::world::AdjustTask& wanted);

/// Removes the cgroups that adjust_task added, after the task has exited.
void remove_gained_groups(const LaunchPad& pad, const core::world::TaskKey& key);

}  // namespace io_real::host
