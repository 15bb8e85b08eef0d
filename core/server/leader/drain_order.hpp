// The order in which a drain stops jobs. The drainer and the plan of a drain share it.
#pragma once

#include <algorithm>

#include "core/model/job.hpp"

namespace core::server {

/// Whether the job runs a CSI plugin. Such jobs are drained last, because other allocations need the plugin to release
/// their volumes.
inline bool is_csi_plugin(const model::Job& job) {
  return std::ranges::any_of(job.task_groups, [](const model::TaskGroup& group) {
    return std::ranges::any_of(group.tasks, [](const model::Task& task) { return task.csi_plugin_config.has_value(); });
  });
}

}  // namespace core::server
