#include "simulator/rules/cluster/rollout.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

#include <fmt/format.h>

#include "core/scheduler/reconcile.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace state = core::state;

/// Counts the group's live allocations in this deployment whose health is still undecided. Excludes canaries,
/// allocations in `stops`, and allocations on nodes that are draining or not ready.
std::int32_t count_not_yet_healthy(const state::State& state, const model::Deployment& deployment,
                                   const std::string& group, const std::vector<model::AllocStop>& stops) {
  std::int32_t count = 0;
  state.allocs_of_job(deployment.namespace_, deployment.job_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->deployment_id != deployment.id || alloc->task_group != group || alloc->terminal()) return true;
    if (alloc->deployment_status && (alloc->deployment_status->healthy || alloc->deployment_status->canary))
      return true;
    if (std::ranges::find(stops, alloc->id, &model::AllocStop::alloc_id) != stops.end()) return true;
    const auto node = state.node(alloc->node_id);
    count += node != nullptr && node->status == model::NodeStatus::ready && !node->drain_strategy ? 1 : 0;
    return true;
  });
  return count;
}

}  // namespace

std::optional<std::string> Rollout::committed(const Commit& commit) {
  const auto* const plan =
      commit.command == nullptr ? nullptr : core::base::get_if<state::ApplyPlanResult>(commit.command);
  if (plan == nullptr || !plan->job || commit.before == nullptr) return std::nullopt;
  std::map<std::string, std::int32_t> replaced;  // keyed by group name
  for (const model::AllocStop& stop : plan->stops)
    if (stop.desired_description == core::scheduler::being_updated)
      if (const auto alloc = commit.before->alloc(stop.alloc_id)) ++replaced[alloc->task_group];
  if (replaced.empty()) return std::nullopt;
  const auto deployment = commit.before->latest_deployment(plan->job->namespace_, plan->job->id);
  const bool goes_on = deployment != nullptr && deployment->job_create_index == plan->job->create_index &&
                       deployment->job_version == plan->job->version;
  for (const auto& [name, count] : replaced) {
    const model::TaskGroup* const group = plan->job->find_group(name);
    if (group == nullptr || !group->update || group->update->max_parallel <= 0) continue;
    const std::int32_t unsure = goes_on ? count_not_yet_healthy(*commit.before, *deployment, name, plan->stops) : 0;
    if (count + unsure > group->update->max_parallel)
      return fmt::format(
          "{} allocations of group {} of job {} are being replaced while {} new ones are not yet healthy; its update "
          "block allows {} at a time",
          count, name, plan->job->id, unsure, group->update->max_parallel);
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
