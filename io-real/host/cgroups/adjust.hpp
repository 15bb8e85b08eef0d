// Updates the cgroups of a running task. These calls block, so run them on a worker thread.
#pragma once

#include "core/world/host.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {

/// Applies new limits to a running task. The task stays in its current cgroups, because the kernel would not move its
/// memory accounting to a new one. With cgroup v1 it may join additional cgroups that its supervisor does not track.
core::world::TaskAdjusted adjust_task(const LaunchPad& pad, TaskScope& scope, const core::world::AdjustTask& wanted);

/// Removes the cgroups that adjust_task added, after the task has exited.
void remove_gained_groups(const LaunchPad& pad, const core::world::TaskKey& key);

}  // namespace io_real::host
