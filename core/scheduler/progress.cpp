#include "core/scheduler/progress.hpp"

#include <algorithm>
#include <map>

#include "core/model/running.hpp"
#include "core/scheduler/in_service.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reconcile.hpp"
#include "core/scheduler/reschedule.hpp"

namespace core::scheduler {

bool was_healthy(const model::Allocation& alloc) {
  return alloc.deployment_status && alloc.deployment_status->healthy.value_or(false);
}

bool has_canary_mark(const model::Allocation& alloc) {
  return alloc.deployment_status && alloc.deployment_status->canary;
}

Progress::Progress(std::string_view deployment_id, std::span<const model::Allocation* const> allocs) {
  if (deployment_id.empty()) return;
  std::map<std::int32_t, const model::Allocation*> ended;  // healthy allocations that have ended, by index
  for (const model::Allocation* alloc : allocs) {
    if (alloc->deployment_id != deployment_id || !was_healthy(*alloc)) continue;
    // this canary ended before it replaced an old allocation
    if (has_canary_mark(*alloc) && alloc->terminal()) continue;
    if (stop_reason(*alloc) == StopReason::surplus) continue;  // a promotion made this allocation surplus
    if (stop_reason(*alloc) == StopReason::handover_cancelled) continue;
    proven_.insert(alloc->index());
    if (alloc->terminal() && alloc->job != nullptr) ended.emplace(alloc->index(), alloc);
    if (has_canary_mark(*alloc) && model::is_running(*alloc) && !fails_update_checks(*alloc)) ++healthy_canaries_;
  }
  // An instance that was refilled with an earlier version while the deployment was held must be updated again.
  const auto has_fallen_back = [&](const model::Allocation& alloc) {
    if (ended.empty() || alloc.terminal() || !alloc.next_allocation.empty()) return false;
    const auto proof = ended.find(alloc.index());
    return proof != ended.end() && alloc.create_index > proof->second->create_index &&
           is_older(alloc, *proof->second->job);
  };
  waiting_ = std::ranges::any_of(allocs, [&](const model::Allocation* alloc) {
    if (has_fallen_back(*alloc)) return true;
    const bool failed = !alloc->server_terminal() && counts_as_failed(*alloc);
    return alloc->deployment_id == deployment_id && (failed || !alloc->terminal()) && !is_proven(alloc->index());
  });
}

bool Progress::is_done(const model::DeploymentState& state) const {
  if (state.desired_canaries > 0 && !state.promoted) return healthy_canaries_ >= state.desired_canaries;
  return !waiting_ && std::ssize(proven_) >= state.desired_total;
}

}  // namespace core::scheduler
