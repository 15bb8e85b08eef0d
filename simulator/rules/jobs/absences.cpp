#include "simulator/rules/jobs/absences.hpp"

#include <algorithm>
#include <set>

#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

template <class Is>
bool has_ready_node(const State& state, const Is& is) {
  bool found = false;
  state.nodes("", [&](const Ref<model::Node>& node) { return !(found = node->ready() && is(*node)); });
  return found;
}

bool may_lack_attempts(const model::Allocation& alloc) {
  const auto& policy = spec_of(alloc).reschedule_policy;
  const std::int64_t used = alloc.reschedule_tracker ? std::ssize(alloc.reschedule_tracker->events) : 0;
  return !policy || (!policy->unlimited && used >= policy->attempts);
}

// For an allocation that has failed, or whose node is silent.
bool may_stay_unreplaced(const State& state, const model::Allocation& alloc) {
  if (!alloc.terminal())
    return lost_after(spec_of(alloc)) && (!replaces_disconnected(spec_of(alloc)) || may_lack_attempts(alloc));
  const auto deployment = state.deployment(alloc.deployment_id);
  return may_lack_attempts(alloc) ||
         (deployment != nullptr && deployment->status == model::DeploymentStatus::failed && health_of(alloc) != true);
}

// A held deployment replaces an allocation with its own version, or with the current one if that needs no restart. This
// version may have no node although another has.
bool has_version_without_node(const State& state, const Group& group, const model::Allocation& alloc) {
  const auto has_node = [&](const model::Job& version) {
    const model::TaskGroup& spec = *version.find_group(group.spec->name);
    return has_ready_node(state, [&](const model::Node& node) { return may_run_on(version, spec, node) != false; });
  };
  const auto deployment = state.latest_deployment(group.job->namespace_, group.job->id);
  if (deployment == nullptr || deployment->status == model::DeploymentStatus::successful ||
      (deployment->status == model::DeploymentStatus::running && !awaits_promotion(*deployment, group.spec->name)))
    return false;
  const bool may_get_current = !awaits_promotion(*deployment, group.spec->name) &&
                               update_between(*alloc.job, *group.job, group.spec->name) != Update::destructive;
  return (!has_node(*alloc.job) || (may_get_current && !has_node(*group.job))) &&
         std::ranges::any_of(group.allocs, [&](const Alloc& one) { return is_live(*one) && has_node(*one->job); });
}

// Whether the index may be new, and the deployment does not fill it yet.
bool awaits_deployment(const State& state, const Group& group, std::int64_t index) {
  const auto deployment = state.latest_deployment(group.job->namespace_, group.job->id);
  if (deployment == nullptr || !deployment->active() ||
      (deployment->status == model::DeploymentStatus::running && !awaits_promotion(*deployment, group.spec->name)))
    return false;
  Allocs older;
  std::ranges::copy_if(group.allocs, std::back_inserter(older), [&](const Alloc& one) {
    return is_live(*one) && is_on_ready_node(state, *one) && !has_version(*one, *group.job) &&
           !is_on_trial(state, *one);
  });
  return older.empty() || std::ranges::any_of(older, [&](const Alloc& one) { return spec_of(*one).count <= index; });
}

}  // namespace

bool holds_its_port_everywhere(const State& state, const Group& group) {
  if (group.spec->networks.empty() || !group.spec->volumes.empty() ||
      std::ranges::all_of(group.spec->networks[0].reserved_ports, &model::Port::ignore_collision))
    return false;
  const auto is_free = [&](const model::Node& node) {
    return std::ranges::none_of(group.allocs, [&](const Alloc& one) {
      return one->node_id == node.id && is_settled(state, *one) && one->next_allocation.empty() &&
             has_version(*one, *group.job);
    });
  };
  const auto may_run = [&](const model::Node& node) { return may_run_on(*group.job, *group.spec, node) == true; };
  return !has_ready_node(state, is_free) && has_ready_node(state, may_run);
}

bool may_lack_own_room(const State& state, const Group& group, bool needs_node) {
  Outlook alone{state};
  state.allocs("", [&](const Alloc& one) {
    if (one->job_id != group.job->id || one->terminal()) alone.removed.push_back(one);
    return true;
  });
  // A held deployment places an earlier version.
  std::vector<const model::Job*> versions{group.job.get()};
  for (const Alloc& one : group.allocs)
    if (!one->server_terminal() && !has_version(*one, *group.job)) versions.push_back(one->job.get());
  return std::ranges::any_of(versions, [&](const model::Job* job) {
    const model::TaskGroup& spec = *job->find_group(group.spec->name);
    const auto fits = [&](const model::Node& node) {
      return has_room(alone, *job, without_free_volumes(state, *job, spec, node), node);
    };
    const auto may_run = [&](const model::Node& node) { return may_run_on(*job, spec, node) != false; };
    return !has_ready_node(state, fits) && (!needs_node || has_ready_node(state, may_run));
  });
}

GivenUp given_up(const Change& change, const State& state, const Group& group, bool for_migration) {
  if (is_per_node(*group.job)) return {};
  std::set<std::int64_t> present, unreplaced;
  std::int64_t stand_ins = 0;
  for (const Alloc& one : group.allocs) {
    if (one->server_terminal() || is_on_trial(state, *one)) continue;
    const Alloc later = change.after.alloc(one->id);
    if (is_migrating(*one) && later != nullptr && later->server_terminal()) continue;
    if (one->index() >= group.count())
      stand_ins += is_reported_serving(state, *one) && later != nullptr && !later->server_terminal() ? 1 : 0;
    else if (is_live(*one) && is_on_ready_node(state, *one))
      present.insert(one->index());
    else if ((!one->terminal() || one->next_allocation.empty()) &&
             (may_stay_unreplaced(state, *one) || has_version_without_node(state, group, *one)))
      unreplaced.insert(one->index());
  }
  if (std::ssize(present) == group.count()) return {};
  const bool lacks_room = may_lack_own_room(state, group, for_migration);
  std::int64_t absent = 0;
  for (std::int64_t index = 0; index < group.count(); ++index)
    if (!present.contains(index) &&
        (lacks_room || unreplaced.contains(index) || awaits_deployment(state, group, index)))
      ++absent;
  return {absent, std::max<std::int64_t>(0, absent - stand_ins)};
}

}  // namespace simulator::promises
