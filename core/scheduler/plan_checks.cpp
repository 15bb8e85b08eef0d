#include "core/scheduler/plan_checks.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/model/stop_reason.hpp"
#include "core/scheduler/roster.hpp"
#include "core/state/shortlists.hpp"

namespace core::scheduler {
namespace {

constexpr std::int64_t max_rows_recounted = 8;

// By group.
std::map<std::string_view, AllocList> taken_by_update(const state::State& state, const model::Plan& plan) {
  std::set<std::string_view> updated;
  for (const model::AllocStop& stop : plan.stops)
    if (model::stop_reason(stop.desired_description) == model::StopReason::update) updated.insert(stop.alloc_id);
  std::map<std::string_view, AllocList> out;
  for (const model::Allocation& next : plan.placements) {
    if (next.create_index != 0 || next.deployment_id.empty()) continue;
    if (next.handover ? next.handover->migrates || next.handover->overlaps()
                      : !updated.contains(next.previous_allocation))
      continue;
    if (const auto old = state.alloc(next.previous_allocation); old != nullptr && !old->terminal())
      out[old->task_group].push_back(old.get());
  }
  return out;
}

// The groups in which a lower count moves an instance. Any other migration replaces an allocation with a mark.
std::set<std::string_view> moved_for_spread(const state::State& state, const model::Plan& plan) {
  std::set<std::string_view> groups;
  for (const model::AllocStop& stop : plan.stops)
    if (model::stop_reason(stop.desired_description) == model::StopReason::migration)
      if (const auto old = state.alloc(stop.alloc_id); old != nullptr && !old->terminal() && !old->is_migrating())
        groups.insert(old->task_group);
  return groups;
}

// A larger node is recounted less often, so that the average cost is the same.
bool has_right_totals(const state::State& state, const std::string& node_id) {
  const model::Capacity total = state.shortlists().use_of(node_id).used;
  if (total.allocs > max_rows_recounted && state.index() % static_cast<std::uint64_t>(total.allocs) != 0) return true;
  model::Capacity sum;
  state.live_allocs_of_node(node_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->client_terminal()) sum += model::used_by(alloc->allocated_resources);
    return true;
  });
  return sum == total;
}

}  // namespace

bool takes_instances(const state::State& state, const model::Plan& plan) {
  return !taken_by_update(state, plan).empty() || !moved_for_spread(state, plan).empty();
}

bool is_still_granted(const state::State& state, const model::Plan& plan) {
  const auto taken = taken_by_update(state, plan);
  const auto moved = moved_for_spread(state, plan);
  if ((taken.empty() && moved.empty()) || plan.job == nullptr) return true;
  auto groups = allocs_by_group(state, *plan.job);
  const auto has_changed = [&](std::string_view group) {
    return std::ranges::any_of(groups.at(group),
                               [&](const auto* one) { return one->alloc_modify_index > plan.snapshot_index; });
  };
  if (std::ranges::any_of(moved, has_changed)) return false;
  std::set<std::string_view> stopped;
  for (const model::AllocStop& stop : plan.stops) stopped.insert(stop.alloc_id);
  return std::ranges::all_of(taken, [&](const auto& entry) {
    AllocList& allocs = groups.at(entry.first);
    if (!has_changed(entry.first)) return true;
    for (const model::Allocation* const alloc : entry.second) stopped.erase(alloc->id);
    std::erase_if(allocs, [&](const model::Allocation* one) { return stopped.contains(one->id); });
    Roster roster(state, *plan.job, *plan.job->find_group(entry.first), Roster::Purpose::update, allocs);
    return roster.take_some(entry.second).size() == entry.second.size();
  });
}

std::string broken_invariant(const state::State& state, const model::PlanResult& result) {
  std::set<std::string_view> stopped, replaced;
  for (const model::AllocStop& stop : result.stops) {
    stopped.insert(stop.alloc_id);
    if (const auto stored = state.alloc(stop.alloc_id); stored == nullptr || stored->node_id != stop.node_id)
      return fmt::format("allocation {} is stopped on a node that does not have it", stop.alloc_id);
  }
  for (const model::Allocation& alloc : result.placements) {
    const auto about = [&](std::string_view what) { return fmt::format("allocation {} {}", alloc.id, what); };
    if (const auto stored = state.alloc(alloc.id)) {
      if (stored->server_terminal() || stopped.contains(alloc.id)) return about("is stopped, and would run again");
      if (std::tie(stored->name, stored->node_id, stored->previous_allocation) !=
          std::tie(alloc.name, alloc.node_id, alloc.previous_allocation))
        return about("would change its name, node or predecessor");
      continue;
    }
    if (!std::ranges::all_of(alloc.preempted_allocations,
                             [&](const auto& id) { return stopped.contains(id) || state.alloc(id) == nullptr; }))
      return about("preempts one that is not stopped");
    if (alloc.handover && stopped.contains(alloc.handover->from))
      return about("takes over from one that its plan stops");
    const auto previous = alloc.previous_allocation.empty() ? nullptr : state.alloc(alloc.previous_allocation);
    if (previous == nullptr) continue;
    if (std::tie(previous->namespace_, previous->job_id, previous->task_group) !=
        std::tie(alloc.namespace_, alloc.job_id, alloc.task_group))
      return about("replaces one of another group");
    if (!replaced.insert(previous->id).second) return about("shares its predecessor with another");
  }
  if (result.placements.empty() || has_right_totals(state, result.placements.front().node_id)) return "";
  return fmt::format("the totals of node {} differ from its allocations", result.placements.front().node_id);
}

}  // namespace core::scheduler
