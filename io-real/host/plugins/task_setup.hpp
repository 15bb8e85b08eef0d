// Sets up and removes what an external driver expects for a task: cgroups, mounts, and a supervisor for its log FIFOs
// (supervisor/supervise_plugin_task.hpp). These calls block, so run them on a worker thread.
//
// The supervisor writes the record last. A record from this boot therefore proves that the rest exists.
#pragma once

#include "core/world/plugin.hpp"
#include "io-real/host/cgroups/task_scope.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {

struct PluginTaskSetup {
  core::world::PluginTaskPrepared answer;
  Fd supervisor{};  // empty after an error
};

/// Keeps what exists, and never harms a task that runs.
PluginTaskSetup prepare_plugin_task(const LaunchPad& pad, TaskScope& scope,
                                    const core::world::PreparePluginTask& wanted);

/// After a failure the record stays, so that removing the allocation tries again.
void release_plugin_task(const LaunchPad& pad, const core::world::TaskKey& key);

}  // namespace io_real::host
