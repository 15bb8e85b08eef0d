// Updates of a system job on nodes that missed its deployment. The scheduler paces them, and the leader asks for the
// evaluations that this needs.
#pragma once

#include "core/model/allocation.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// It replaced an allocation of an older version of a system job, outside a deployment: its node had missed that. Such
/// updates keep `max_parallel`, too, so the next one waits for its health.
inline bool is_late_update(const state::State& state, const model::Allocation& alloc) {
  if (alloc.job == nullptr || alloc.job->type != "system") return false;
  if (!alloc.deployment_id.empty() || alloc.previous_allocation.empty()) return false;
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr || !group->update || group->update->max_parallel <= 0) return false;
  const auto previous = state.alloc(alloc.previous_allocation);
  return previous == nullptr || is_older(*previous, *alloc.job);
}

}  // namespace core::scheduler
