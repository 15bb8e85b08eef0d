// Identifies system job updates on nodes that missed the job's deployment. The scheduler limits how many run at a time,
// and the leader creates the evaluations that continue them.
#pragma once

#include "core/model/allocation.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// Whether the allocation replaced an older version of a system job outside a deployment, because its node missed the
/// deployment. Such updates also honor `max_parallel`, so the next waits until this one is healthy.
inline bool is_late_update(const state::State& state, const model::Allocation& alloc) {
  if (alloc.job == nullptr || !alloc.job->is_system()) return false;
  if (!alloc.deployment_id.empty() || alloc.previous_allocation.empty()) return false;
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr || !group->update || group->update->max_parallel <= 0) return false;
  const auto previous = state.alloc(alloc.previous_allocation);
  return previous == nullptr || is_older(*previous, *alloc.job);
}

}  // namespace core::scheduler
