#include "core/scheduler/roster.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/model/serving.hpp"
#include "core/model/unresponsive.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/balance.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/scheduler/roster_policy.hpp"

namespace core::scheduler {
namespace {

// Whether a migration starts the replacement first, given room. A `distinct_property` can force the old one to stop.
bool migrates_with_overlap(const model::Job& job, const model::TaskGroup& group) {
  const auto is_limit = [](const model::Constraint& one) { return one.operand == "distinct_property"; };
  return group.migrate && group.migrate->start_before_stop && model::overlap_refusal(group).empty() &&
         std::ranges::none_of(job.constraints, is_limit) && std::ranges::none_of(group.constraints, is_limit);
}

bool is_unpromoted_canary(const state::State& state, const model::Allocation& alloc) {
  if (!alloc.deployment_status || !alloc.deployment_status->canary) return false;
  const auto deployment = state.deployment(alloc.deployment_id);
  if (deployment == nullptr) return false;
  const auto group = deployment->task_groups.find(alloc.task_group);
  return group != deployment->task_groups.end() && !group->second.promoted;
}

bool is_absent(Roster::Condition condition) {
  return condition == Roster::Condition::failed || condition == Roster::Condition::unreachable;
}

bool is_failed_half_of_pair(const state::State& state, const model::Allocation& alloc) {
  const auto old = alloc.terminal() && alloc.handover ? state.alloc(alloc.handover->from) : nullptr;
  return old != nullptr && model::is_taking_over(alloc, *old);
}

// Whether the allocation, or one that it was rescheduled for, failed during its turn to restart.
bool has_failed_in_turn(const state::State& state, const model::Allocation& alloc) {
  const auto had_turn = [&](const model::RescheduleEvent& event) {
    const auto earlier = state.alloc(event.prev_alloc_id);
    return earlier != nullptr && earlier->desired_transition.has_restart_turn();
  };
  return alloc.desired_transition.has_restart_turn() ||
         (alloc.reschedule_tracker && std::ranges::any_of(alloc.reschedule_tracker->events, had_turn));
}

// A replacement does not start while its predecessor runs, so taking this one would only unlist an instance that works.
// The node is closed until its agent registers again, and that evaluates the job.
bool awaits_its_agent(const state::State& state, const RosterPolicy& policy, const model::Allocation& alloc) {
  const auto node = (policy.tries_version || policy.moves) && !alloc.terminal() ? state.node(alloc.node_id) : nullptr;
  return node != nullptr && !node->impairment.empty() && model::presence_of(*node) == model::Presence::agent_stopped;
}

std::string_view text_of_absence(const Absence& absence) {
  using enum Absence::Reason;
  switch (absence.reason) {
    case unplaced:
      return "is not placed yet";
    case delayed:
      return absence.alloc->terminal() ? "has failed and waits to be rescheduled" : "is on a node that does not answer";
    case own_job:
      return "has no room beside the job's other allocations";
    case no_node:
      return "has no eligible node";
    case silent:
      return "is on a node that does not answer, and may not be replaced";
    case failed:
      return "has failed and is not rescheduled";
    case held:
      break;
  }
  return "waits for the deployment to continue";
}

}  // namespace

Roster::Roster(const state::State& state, const model::Job& job, const model::TaskGroup& group, Purpose purpose,
               std::span<const model::Allocation* const> allocs, Observed observed)
    : view_{state, job, group, std::move(observed)}, policy_(policy_of(purpose)) {
  const auto deployment = state.latest_deployment(job.namespace_, job.id);
  if (deployment != nullptr && deployment->active() && deployment->job_version == job.version &&
      deployment->job_create_index == job.create_index)
    view_.deployment_id = deployment->id;
  for (const model::Allocation* const alloc : allocs) {
    check(alloc->task_group == group.name, "a roster has the allocations of one group");
    if (alloc->server_terminal() ||
        (alloc->terminal() && (!counts_as_failed(*alloc) || !alloc->next_allocation.empty())))
      continue;
    if (job.is_per_node()) {
      const auto node = state.node(alloc->node_id);
      if (!model::is_reachable(node.get()) || (alloc->terminal() && (!node->ready() || is_older(*alloc, job))))
        continue;
    }
    view_.instances[alloc->id].alloc = alloc;
  }
  wanted_ = job.is_per_node() ? std::ssize(view_.instances) : group.count.value_or(1);
  for (auto& [id, one] : view_.instances) {
    one.condition = condition_of(*one.alloc);
    one.is_extra = !policy_.counts_canaries && !job.is_per_node() && is_unpromoted_canary(state, *one.alloc);
    policy_.assess(view_, one);
    count(one, 1);
    if (policy_.tries_version && one.is_under_way && !one.alloc->deployment_id.empty() &&
        one.alloc->health().has_value())
      unhealthy_ = one.alloc;
  }
}

Roster::Condition Roster::condition_of(const model::Allocation& alloc) const {
  using enum model::Serving;
  if (alloc.terminal()) return Condition::failed;
  if (alloc.handover && policy_.pairs_handovers)
    if (const auto old = instances().find(alloc.handover->from);
        old != instances().end() && model::is_taking_over(alloc, *old->second.alloc))
      return Condition::incoming;
  const bool has_turn = alloc.desired_transition.has_restart_turn();
  const model::Serving result = model::serving_of(alloc, view_.state.node(alloc.node_id).get());
  if (result == node_unreachable) return Condition::unreachable;
  if (result != model::Serving::serving && (result == tasks_not_running || !policy_.overlooks(view_, alloc, result)))
    return result != checks_failing || model::fails_steadily(alloc) || alloc.is_migrating() || has_turn
               ? Condition::failing
               : Condition::flapping;
  if (has_turn && policy_.turn_is_outage) return Condition::failing;
  return policy_.is_leaving(view_, alloc) ? Condition::leaving : Condition::serving;
}

void Roster::count(const Instance& instance, int by) {
  if (instance.is_under_way) under_way_ += by;
  if (!instance.is_extra && instance.condition == Condition::serving) serving_ += by;
  if (!instance.is_extra && instance.condition == Condition::unproven) unproven_ += by;
  if (!instance.is_extra && instance.condition == Condition::flapping) flapping_ += by;
}

void Roster::add_disruption(const model::Allocation& alloc) {
  Instance& instance = view_.instances[alloc.id];
  // An instance that was given up gets a replacement now.
  if (given_up_ > 0 && is_absent(instance.condition)) --given_up_;
  count(instance, -1);
  instance = {&alloc, instance.condition == Condition::failing ? Condition::failing : Condition::leaving, true,
              instance.is_extra};
  count(instance, 1);
}

void Roster::add_placements(std::int64_t count) {
  check(!absences_, "placements are added before anything is taken");
  placements_ += count;
  if (view_.job.is_per_node()) wanted_ += count;
}

void Roster::leave_out(const model::Allocation& alloc) {
  check(view_.job.is_per_node(), "only a system job's count depends on its nodes");
  count(instances().at(alloc.id), -1);
  view_.instances.erase(alloc.id);
  --wanted_;
}

// A stand-in costs nothing, so it stays for any instance. A migration without a node would only stop allocations.
bool Roster::is_awaited(const Absence& absence) {
  using enum Absence::Reason;
  if (absence.can_come() || policy_.keeps_count) return true;
  if (absence.reason == no_node) return policy_.moves && absences_->room() == Room::no_node;
  if (absence.reason != failed) return false;
  return instances().at(absence.alloc->id).is_under_way ||
         (policy_.tries_templates && has_failed_in_turn(view_.state, *absence.alloc));
}

void Roster::look_at_absences() {
  // An update's pair counts against `max_parallel` while it is open, even if the replacement has failed.
  const auto has_left = [&](const Instance& one) {
    if (one.condition == Condition::incoming) return !model::is_reachable(view_.state.node(one.alloc->node_id).get());
    return is_absent(one.condition) && !(policy_.tries_version && is_failed_half_of_pair(view_.state, *one.alloc));
  };
  AllocList present, absent, others;
  for (const auto& [id, one] : instances()) {
    const bool is_gone = has_left(one);
    if (!one.is_extra || !is_gone) (one.is_extra ? others : is_gone ? absent : present).push_back(one.alloc);
  }
  absences_.emplace(view_.state, view_.job, view_.group, present, absent, others);
  // While an update has a step under way, room may still open or close, and the step's end causes another look.
  const auto is_stepping = [&](const model::Allocation* alloc) {
    return instances().at(alloc->id).is_under_way && !is_older(*alloc, view_.job);
  };
  if (policy_.tries_version && !view_.job.is_per_node() && std::ranges::any_of(present, is_stepping)) return;
  std::set<std::string_view> given_up;  // names, or for a system job IDs
  const auto key_of = [&](const model::Allocation& alloc) -> std::string_view {
    return view_.job.is_per_node() ? alloc.id : alloc.name;
  };
  std::int64_t without_allocation = 0;
  for (const Absence& absence : absences_->all()) {
    if (is_awaited(absence)) continue;
    ++given_up_;
    if (absence.alloc == nullptr)
      ++without_allocation;
    else
      given_up.insert(key_of(*absence.alloc));
  }
  for (const model::Allocation* const alloc : absent)
    if (alloc != unhealthy_ && given_up.contains(key_of(*alloc)) &&
        std::exchange(view_.instances.at(alloc->id).is_under_way, false))
      --under_way_;
  placements_ -= std::min(placements_, without_allocation);
  if (view_.job.is_per_node()) return;
  // An allocation above the count, or with the name of another, stands in for one of them.
  std::set<std::int32_t> indexes;
  for (const model::Allocation* const alloc : present)
    if (instances().at(alloc->id).condition != Condition::incoming &&
        (alloc->index() >= wanted_ || !indexes.insert(alloc->index()).second))
      given_up_ = std::max<std::int64_t>(0, given_up_ - 1);
}

std::int64_t Roster::floor_for(const model::Allocation& alloc) const {
  return policy_.keeps_count ? wanted_ : wanted_ - policy_.limit(view_, alloc);
}

// Whether the allocation serves until its replacement does. The scheduler stops it first if its own job leaves no room,
// so no other instance may be ahead of it in the wait for a node.
bool Roster::starts_first(const model::Allocation& alloc) {
  if (!policy_.moves || !absences_ || !migrates_with_overlap(view_.job, view_.group) ||
      !migrates_with_overlap(*alloc.job, *alloc.job->find_group(view_.group.name)))
    return false;
  const auto is_ahead = [](const auto& entry) {
    const Instance& one = entry.second;
    return one.is_under_way && one.alloc->next_allocation.empty() &&
           (one.condition == Condition::leaving || one.alloc->is_migrating());
  };
  if (absences_->room() != Room::possible) return absences_->room() == Room::no_node;
  return std::ranges::none_of(instances(), is_ahead) &&
         std::ranges::count(absences_->all(), Absence::Reason::unplaced, &Absence::reason) == 0;
}

// Instances that cannot come can lower the floor to nothing. The last one is then taken only if it is likely to return.
std::optional<Roster::Obstacle> Roster::reason_to_keep_last(const model::Allocation& alloc) {
  if (is_unpromoted_canary(view_.state, alloc)) return std::nullopt;
  if (alloc.index() >= wanted_ && !view_.job.is_per_node())
    return Obstacle{Obstacle::Kind::no_node, nullptr, fmt::format("{} is the last instance that serves", alloc.name),
                    alloc.name};
  if (policy_.moves && absences_->room() != Room::possible)
    return Obstacle{Obstacle::Kind::no_node, nullptr,
                    fmt::format("{} is the last instance that serves, and no other node can take it", alloc.name),
                    alloc.name};
  for (const Absence& absence : absences_->all())
    if (policy_.tries_version && absence.reason == Absence::Reason::failed && !is_older(*absence.alloc, view_.job))
      return Obstacle{Obstacle::Kind::unhealthy, nullptr,
                      fmt::format("{} is the last instance that serves, and the new version of {} has failed",
                                  alloc.name, absence.alloc->name),
                      absence.alloc->name};
  return std::nullopt;
}

// Whether every instance serves that can. A stand-in then has nothing to wait for.
bool Roster::is_at_full_strength() {
  if (!absences_) look_at_absences();
  const auto may_recover = [&](const auto& entry) {
    const Instance& one = entry.second;
    return one.alloc->index() < wanted_ && one.condition != Condition::serving && !is_absent(one.condition);
  };
  return std::ranges::none_of(instances(), may_recover) && std::ranges::none_of(absences_->all(), &Absence::can_come);
}

bool Roster::permits(const model::Allocation& alloc) {
  using enum Condition;
  if (unhealthy_ != nullptr || under_way_ + placements_ >= policy_.limit(view_, alloc)) return false;
  if (awaits_its_agent(view_.state, policy_, alloc)) return false;
  const Condition condition = instances().at(alloc.id).condition;
  if (condition <= failing || (condition == flapping && serving_ + unproven_ + flapping_ > 1)) return true;
  std::int64_t left = condition == flapping ? 0 : serving_ - 1;
  if (!policy_.moves) {
    if (condition == unreachable || (condition == leaving && policy_.keeps_count)) return true;
    // A version that was never found healthy must still be replaceable.
    if (condition == unproven) left += unproven_;
    if (condition == leaving) ++left;
  } else if ((condition == unreachable && given_up_ > 0) ||
             (condition != flapping && instances().at(alloc.id).is_extra)) {
    ++left;  // it is not among those that serve
  }
  if (left >= floor_for(alloc) || (condition > unreachable && starts_first(alloc))) return true;
  if (policy_.keeps_count) return alloc.is_migrating() && left > 0 && is_at_full_strength();
  return given_up_ > 0 && left >= floor_for(alloc) - given_up_ && (left > 0 || !reason_to_keep_last(alloc));
}

bool Roster::grant(const model::Allocation& alloc) {
  if (view_.instances.try_emplace(alloc.id, Instance{&alloc}).first->second.condition == Condition::incoming)
    return true;
  if (!permits(alloc)) {
    if (absences_ || policy_.keeps_count) return false;
    look_at_absences();
    if (!permits(alloc)) return false;
  }
  add_disruption(alloc);
  return true;
}

std::expected<void, Roster::Obstacle> Roster::take(const model::Allocation& alloc) {
  if (grant(alloc)) return {};
  return std::unexpected(obstacle_for(alloc));
}

// The replacement of an absent instance that has no room is only queued. It comes last, and uses up nothing.
AllocList Roster::take_some(AllocList candidates) {
  AllocList taken, queued;
  const auto lacks_room = [&](const model::Allocation& alloc) {
    const auto found = instances().find(alloc.id);
    if (!policy_.tries_version || unhealthy_ != nullptr || found == instances().end() ||
        !is_absent(found->second.condition) || is_failed_half_of_pair(view_.state, alloc))
      return false;
    if (!absences_) look_at_absences();
    return absences_->room() != Room::possible;
  };
  for (const model::Allocation* const alloc : in_order(std::move(candidates))) {
    if (lacks_room(*alloc))
      queued.push_back(alloc);
    else if (grant(*alloc))
      taken.push_back(alloc);
  }
  taken.insert(taken.end(), queued.begin(), queued.end());
  return taken;
}

Roster::Obstacle Roster::obstacle_for(const model::Allocation& alloc) {
  using enum Obstacle::Kind;
  const std::int64_t limit = policy_.limit(view_, alloc);
  if (limit <= 0) return {forbidden, nullptr, "max_parallel is 0"};
  if (awaits_its_agent(view_.state, policy_, alloc))
    return {not_serving, &alloc, fmt::format("the agent of {} is stopped", alloc.node_name), alloc.name};
  if (!absences_) look_at_absences();
  std::optional<Obstacle> out;
  const auto consider = [&](Obstacle one) {
    if (!out || one.kind < out->kind) out = std::move(one);
  };
  const bool is_at_limit = under_way_ >= limit;
  std::set<std::int32_t> absent;
  for (const Absence& absence : absences_->all()) absent.insert(absence.index);
  bool is_absence_under_way = false;
  for (const auto& [id, one] : instances()) {
    const bool is_present = one.condition != Condition::incoming && !is_absent(one.condition);
    if (!is_present && one.alloc != unhealthy_ && absent.contains(one.alloc->index())) {
      is_absence_under_way |= one.is_under_way;
      continue;
    }
    if (one.condition == Condition::serving || (!one.is_under_way && (is_at_limit || one.is_extra || !is_present)))
      continue;
    const bool is_replaced = one.alloc->is_migrating() ||
                             (one.condition == Condition::leaving && !one.alloc->desired_transition.has_restart_turn());
    const auto [kind, what] = one.alloc == unhealthy_                ? std::pair(unhealthy, "is unhealthy")
                              : is_replaced                          ? std::pair(leaving, "must be replaced first")
                              : one.is_under_way                     ? std::pair(recovering, "is not healthy yet")
                              : one.condition == Condition::unproven ? std::pair(unproven, "is not healthy yet")
                                                                     : std::pair(not_serving, "does not serve");
    consider(
        {kind, one.alloc, fmt::format("allocation {:.8} on {} {}", id, one.alloc->node_name, what), one.alloc->name});
  }
  for (const Absence& absence : absences_->all()) {
    if ((is_at_limit && !is_absence_under_way) || !is_awaited(absence)) continue;
    std::string name = model::alloc_name(view_.job.id, view_.group.name, absence.index);
    const bool is_live = absence.alloc != nullptr && !absence.alloc->terminal();
    auto kind = is_live ? not_serving : missing;
    if (absence.reason == Absence::Reason::failed) kind = unhealthy;
    if (absence.reason == Absence::Reason::no_node || (policy_.keeps_count && !absence.can_come())) kind = no_node;
    const std::string where = view_.job.is_per_node() ? " on " + absence.alloc->node_name : "";
    consider(
        {kind, is_live ? absence.alloc : nullptr, fmt::format("{}{} {}", name, where, text_of_absence(absence)), name});
  }
  if (!out && given_up_ > 0) out = reason_to_keep_last(alloc);
  // Only the caller's placements are left, or nothing is in the way.
  return out.value_or(Obstacle{missing, nullptr, fmt::format("it is not the turn of {} yet", alloc.name), alloc.name});
}

// The candidates are added to the balance last, so that each one's cost is what its absence would save.
AllocList Roster::in_order(AllocList candidates) const {
  std::map<std::string_view, Balance::Cost> costs;
  if (candidates.size() > 1 && !policy_.keeps_order && has_preferences(view_.job, view_.group)) {
    for (const model::Allocation* const alloc : candidates) costs[alloc->id];
    AllocList all;
    for (const auto& [id, one] : instances())
      if (!costs.contains(id) && one.condition >= Condition::unproven) all.push_back(one.alloc);
    all.insert(all.end(), candidates.rbegin(), candidates.rend());
    std::erase_if(all, [&](const model::Allocation* alloc) { return view_.state.node(alloc->node_id) == nullptr; });
    std::vector<const model::Node*> nodes;
    for (const model::Allocation* const alloc : all) nodes.push_back(view_.state.node(alloc->node_id).get());
    Balance balance(view_.job, view_.group, nodes);
    for (std::size_t i = 0; i < all.size(); balance.change(i++, 1)) costs[all[i]->id] = balance.cost_on(i);
    std::ranges::stable_sort(candidates, std::greater{}, [&](const auto* alloc) { return costs.at(alloc->id); });
  }
  std::ranges::stable_sort(candidates, {}, [&](const model::Allocation* alloc) {
    const auto found = instances().find(alloc->id);
    return found != instances().end() ? found->second.condition : Condition::failed;
  });
  return candidates;
}

std::map<std::string_view, AllocList> allocs_by_group(const state::State& state, const model::Job& job) {
  std::map<std::string_view, AllocList> groups;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    groups[alloc->task_group].push_back(alloc.get());
    return true;
  });
  return groups;
}

// `next_allocation` is not always set, so a newer allocation of the same instance also counts as a replacement.
AllocList current_allocs(const model::Job& job, AllocList allocs) {
  std::erase_if(
      allocs, [&](const auto* alloc) { return alloc->job == nullptr || alloc->job->create_index != job.create_index; });
  if (std::ranges::none_of(allocs, &model::Allocation::client_terminal)) return allocs;
  std::map<std::array<std::string_view, 2>, std::pair<std::uint64_t, bool>>
      instances;  // newest index; whether one is live
  const auto instance_of = [&](const model::Allocation& alloc) -> auto& {
    return instances[{alloc.name, job.is_per_node() ? alloc.node_id : std::string_view()}];
  };
  for (const model::Allocation* const alloc : allocs) {
    auto& [newest, has_live] = instance_of(*alloc);
    newest = std::max(newest, alloc->create_index);
    has_live |= !alloc->terminal();
  }
  std::erase_if(allocs, [&](const model::Allocation* alloc) {
    if (!alloc->client_terminal()) return false;
    const model::TaskGroup* const group = job.find_group(alloc->task_group);
    const auto [newest, has_live] = instance_of(*alloc);
    // A failed canary has the name of an older allocation that runs.
    return job.stop || group == nullptr || alloc->index() >= group->count.value_or(0) ||
           !alloc->next_allocation.empty() || alloc->create_index != newest ||
           (has_live && alloc->client_status != model::ClientStatus::failed);
  });
  return allocs;
}

std::int32_t restart_limit(const model::Allocation& alloc) {
  std::int32_t lowest = 0;
  for (const auto& [name, task] : alloc.task_states)
    if (task.restart_max_parallel > 0 && (lowest == 0 || task.restart_max_parallel < lowest))
      lowest = task.restart_max_parallel;
  return lowest;
}

std::int32_t system_canaries(const model::UpdateStrategy& update, std::int64_t changing) {
  const std::int64_t share = (changing * std::max(0, update.canary) + 99) / 100;
  return static_cast<std::int32_t>(std::min<std::int64_t>({update.max_parallel, share, changing}));
}

}  // namespace core::scheduler
