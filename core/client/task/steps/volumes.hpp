// Mounts a task's host and CSI volumes. The task waits until all volumes of its group are ready.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_volumes_step(const StoredStep& stored);

inline bool wants_volumes(const model::TaskGroup& group, const model::Task& task) {
  return !group.volumes.empty() || !task.volume_mounts.empty();
}

}  // namespace core::client
