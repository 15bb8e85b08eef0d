// Changes the control groups of a task that runs. Blocks: for a worker thread.
#pragma once

#include "core/world/host.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {

/// The task stays in the groups that it has, because the memory that it uses would not move with it. With cgroup v1 it
/// may gain groups, which its supervisor does not know.
core::world::TaskAdjusted adjust_task(const LaunchPad& pad, TaskScope& scope, const core::world::AdjustTask& wanted);

/// Removes those groups, after the task's end.
void remove_gained_groups(const LaunchPad& pad, const core::world::TaskKey& key);

}  // namespace io_real::host
