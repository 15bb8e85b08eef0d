#include "simulator/rules/jobs/rollouts.hpp"

#include <algorithm>
#include <set>
#include <string_view>

#include "core/model/running.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

// Whether the allocation is running the job's version and, if a deployment placed it, is healthy.
bool is_in_order(const State& state, const Group& group, const model::Allocation& alloc) {
  return is_settled(state, alloc) && has_version(alloc, *group.job) &&
         alloc.client_status == model::ClientStatus::running &&
         (alloc.deployment_id.empty() || health_of(alloc) == true);
}

bool is_all_in_order(const State& state, const Group& group) {
  if (!is_per_node(*group.job)) {
    const auto is_well = [&](const Alloc& alloc) { return is_in_order(state, group, *alloc); };
    return std::ranges::count_if(group.allocs, is_well) == group.count() &&
           std::ranges::all_of(group.allocs, [&](const Alloc& alloc) { return alloc->terminal() || is_well(alloc); });
  }
  std::set<std::string_view> served;
  for (const Alloc& alloc : group.allocs)
    if (is_in_order(state, group, *alloc)) served.insert(alloc->node_id);
  bool is_well = true;
  bool runs = false;
  state.nodes("", [&](const Ref<model::Node>& node) {
    if (!node->ready() || may_run_on(*group.job, *group.spec, *node) == false) return true;
    runs = true;
    is_well = served.contains(node->id);
    return is_well;
  });
  return is_well && runs && std::ranges::all_of(group.allocs, [&](const Alloc& alloc) {
           return !is_settled(state, *alloc) || is_in_order(state, group, *alloc);
         });
}

}  // namespace

bool is_superseded(const State& state, const model::Deployment& deployment) {
  const auto job = state.job(deployment.namespace_, deployment.job_id);
  return job == nullptr || job->stop || !has_version(deployment, *job);
}

Allocs allocs_in(const State& state, const model::Deployment& deployment, const std::string& group) {
  Allocs out;
  state.allocs_of_job(deployment.namespace_, deployment.job_id, [&](const Alloc& alloc) {
    if (alloc->deployment_id == deployment.id && alloc->task_group == group) out.push_back(alloc);
    return true;
  });
  return out;
}

std::int64_t healthy_canaries(const State& state, const model::Deployment& deployment, const std::string& group) {
  return std::ranges::count_if(allocs_in(state, deployment, group), [](const Alloc& alloc) {
    return is_canary(*alloc) && !alloc->terminal() && health_of(*alloc) == true;
  });
}

bool is_complete(const State& state, const model::Deployment& deployment, const std::string& group) {
  if (is_superseded(state, deployment)) return false;
  if (awaits_promotion(deployment, group))
    return std::ranges::count_if(allocs_in(state, deployment, group), [&](const Alloc& alloc) {
             return is_canary(*alloc) && model::is_running(*alloc) && is_on_ready_node(state, *alloc) &&
                    (passes_checks(*alloc) || spec_of(*alloc).update->health_check != "checks") &&
                    health_of(*alloc) == true;
           }) >= deployment.task_groups.at(group).desired_canaries;
  return is_all_in_order(state, group_in(state, *state.job(deployment.namespace_, deployment.job_id), group));
}

bool is_whole_job(const State& state, const model::Deployment& deployment) {
  const auto job = state.job(deployment.namespace_, deployment.job_id);
  return std::ranges::all_of(job->task_groups, [&](const model::TaskGroup& group) {
    return deployment.task_groups.contains(group.name) || is_all_in_order(state, group_in(state, *job, group.name));
  });
}

bool has_lost_its_nodes(const State& state, const model::Deployment& deployment) {
  const auto job = state.job(deployment.namespace_, deployment.job_id);
  return job != nullptr && is_per_node(*job) && may_succeed(state, deployment);
}

bool may_succeed(const State& state, const model::Deployment& deployment) {
  if (is_superseded(state, deployment)) return false;
  const auto job = state.job(deployment.namespace_, deployment.job_id);
  return std::ranges::all_of(deployment.task_groups, [&](const auto& entry) {
    // A system job's canaries need no promotion if nothing else is left to update.
    if (awaits_promotion(deployment, entry.first) && !is_per_node(*job)) return false;
    const Group group = group_in(state, *job, entry.first);
    std::set<std::string_view> proven;  // names or nodes that have had a healthy allocation of this deployment
    for (const Alloc& alloc : group.allocs)
      if (alloc->deployment_id == deployment.id && health_of(*alloc) == true) proven.insert(Past::place_of(*alloc));
    const auto is_behind = [&](const Alloc& alloc) {
      if (!is_settled(state, *alloc) || !state.node(alloc->node_id)->ready()) return false;
      if (proven.contains(Past::place_of(*alloc)) || alloc->index() >= group.count()) return false;
      if (is_per_node(*job) && may_run_on(*job, *group.spec, *state.node(alloc->node_id)) != true) return false;
      // A node without capacity for the new version of a system job keeps the old version. If the job has several
      // groups, another group may use the free capacity.
      if (is_per_node(*job) && !has_version(*alloc, *job))
        return job->task_groups.size() == 1 && has_room(state, *job, *group.spec, *state.node(alloc->node_id));
      return !has_version(*alloc, *job) || (alloc->deployment_id == deployment.id && health_of(*alloc) != true);
    };
    const auto is_good = [&](const Alloc& alloc) {
      return is_settled(state, *alloc) && alloc->index() < group.count() && !is_behind(alloc);
    };
    // The plan that completes the deployment also stops surplus allocations.
    if (!is_per_node(*job) && std::ranges::count_if(group.allocs, is_good) >= group.count()) return true;
    return std::ranges::none_of(group.allocs, is_behind);
  });
}

bool updates_heed_checks(const model::TaskGroup& group) {
  return !group.update || group.update->health_check == "checks";
}

}  // namespace simulator::promises
