#include "core/scheduler/handovers.hpp"

#include <algorithm>

#include "core/model/serving.hpp"
#include "core/scheduler/job_diff.hpp"

namespace core::scheduler {
namespace {

// There is nothing to keep up if the allocation has never started, or if its node cannot be reached.
bool is_worth_keeping(const model::Allocation& alloc, const model::Node* node) {
  return !alloc.terminal() && node != nullptr && node->status != model::NodeStatus::down &&
         node->status != model::NodeStatus::disconnected &&
         std::ranges::any_of(alloc.task_states, [](const auto& task) { return task.second.started_at.is_set(); });
}

bool is_gone(const Claim& claim) { return claim.alloc->terminal() || claim.standing == Standing::lost; }

bool has_prefetched(const model::Allocation& alloc) {
  return !alloc.task_states.empty() &&
         std::ranges::all_of(alloc.task_states, [](const auto& task) { return task.second.prefetched; });
}

}  // namespace

bool migrates_by_handover(const state::State& state, const model::TaskGroup& group, const model::Allocation& alloc,
                          WallTime now) {
  if (!group.migrate || !group.migrate->start_before_stop || alloc.desired_transition.no_shutdown_delay.value_or(false))
    return false;
  const auto node = state.node(alloc.node_id);
  return is_worth_keeping(alloc, node.get()) && (!node->drain_strategy || !node->drain_strategy->is_over(now));
}

bool is_unhealthy(const model::Allocation& alloc) {
  return alloc.client_status == model::ClientStatus::failed ||
         (alloc.deployment_status && !alloc.deployment_status->healthy.value_or(true));
}

std::optional<WallTime> handover_time(const state::State& state, const model::Allocation& old,
                                      const model::Allocation& next) {
  const WallTime at_once{0};
  const model::TaskGroup* const group = next.job->find_group(next.task_group);
  if (next.terminal() || group == nullptr) return std::nullopt;
  const auto deployment = state.deployment(next.deployment_id);
  if (!next.handover->overlaps()) {
    const bool is_paused =
        !old.is_migrating() && deployment != nullptr && deployment->status == model::DeploymentStatus::paused;
    return has_prefetched(next) && !is_paused ? std::optional(at_once) : std::nullopt;
  }
  // If neither works, waiting would only let a sick allocation block its own drain.
  if (old.is_migrating() && is_unhealthy(next) && !model::is_serving(old, state.node(old.node_id).get()))
    return at_once;
  const auto node = state.node(next.node_id);
  if (!model::is_serving(next, node.get())) return std::nullopt;
  if (was_healthy(next)) return at_once;
  // A client gives one health verdict at most. Outside a deployment, a replacement that recovers later must instead
  // serve without any change for `min_healthy_time`. Older clients do not report their checks.
  const bool is_manual = !next.deployment_id.empty() && group->update && group->update->health_check == "manual";
  if ((!is_unhealthy(next) && !is_manual) || (deployment != nullptr && deployment->active()) ||
      !node->attributes.contains(model::handover_attribute))
    return std::nullopt;
  return WallTime{next.modify_time} + (next.handover->migrates
                                           ? group->migrate.value_or(model::MigrateStrategy{}).min_healthy_time
                                           : group->update.value_or(model::UpdateStrategy{}).min_healthy_time);
}

void Handovers::take(std::vector<Claim>& claims) {
  if (std::ranges::none_of(claims, [](const Claim& claim) { return claim.alloc->handover.has_value(); })) return;
  std::map<std::string_view, Claim*> by_id;
  for (Claim& claim : claims) by_id.emplace(claim.alloc->id, &claim);
  for (Claim& next : claims) {
    const auto found = next.alloc->handover ? by_id.find(next.alloc->handover->from) : by_id.end();
    if (found == by_id.end()) continue;
    Claim& old = *found->second;
    if (!model::is_taking_over(*next.alloc, *old.alloc)) {
      if (next.alloc->handover->overlaps())
        note_extra_room(old.alloc->next_allocation == next.alloc->id ? *old.alloc : *next.alloc);
      continue;
    }
    const Decision decision = decide({old, next});
    if (decision == Decision::finish) {
      stop(old, old.standing == Standing::lost ? lost_with_node
                : old.alloc->is_migrating()    ? being_migrated
                                               : being_updated);
    } else if (decision == Decision::cancel) {
      stop(next, handover_cancelled);
    } else {
      old.index = next.index;
      open_.emplace(next.alloc->id, Pair{old, next});
    }
    (decision == Decision::finish ? old : next).standing = Standing::over;
  }
}

void Handovers::note_extra_room(const model::Allocation& alloc) {
  if (!alloc.server_terminal() || alloc.client_terminal()) return;
  const auto node = snapshot_.node(alloc.node_id);
  if (node != nullptr && node->ready()) out_.handovers[group_.name].frees_room = true;
}

Handovers::Decision Handovers::decide(const Pair& pair) const {
  const auto& [old, next] = pair;
  const bool runs = next.standing == Standing::running;
  // A replacement that may be running unseen stays, if its group allows no other copy meanwhile.
  const bool may_run = runs || next.standing == Standing::unheard || forbids_replacement(next);
  if (!is_wanted(pair) || (!may_run && next.standing != Standing::failed)) return Decision::cancel;
  const bool must_go = is_gone(old) || (old.standing == Standing::migrating &&
                                        !migrates_by_handover(snapshot_, group_, *old.alloc, now_));
  if (must_go) return may_run ? Decision::finish : Decision::cancel;
  if (!runs || forbids_replacement(old)) return Decision::wait;
  const auto time = handover_time(snapshot_, *old.alloc, *next.alloc);
  return time && *time <= now_ ? Decision::finish : Decision::wait;
}

bool Handovers::is_wanted(const Pair& pair) const {
  const model::Allocation& old = *pair.old.alloc;
  const model::Allocation& next = *pair.next.alloc;
  const bool is_outdated = is_older(next, job_) && needs_replacement(*next.job, job_, group_.name);
  if (!next.handover->migrates)
    return (updates_by_handover() || is_gone(pair.old)) && !rollout_.has_failed() && !is_outdated &&
           (!next.terminal() || !is_older(next, job_));
  // A migration may keep an earlier version, but must not roll out one that has failed or was superseded.
  if (rollout_.has_failed() && rollout_.is_of_current(next)) return false;
  return old.is_migrating() && (!is_outdated || !needs_replacement(*old.job, *next.job, group_.name));
}

void Handovers::stop(const Claim& claim, std::string_view why) {
  const bool is_lost = claim.standing == Standing::lost || claim.standing == Standing::cut_off;
  out_.stops.push_back({claim.alloc, why, is_lost ? model::ClientStatus::lost : model::ClientStatus::pending});
  ++out_.updates[group_.name].stop;
  set_aside_.push_back(claim.alloc);
}

void Handovers::settle(Instances& instances, Repair& repair) {
  std::erase_if(open_, [&](const auto& entry) {
    const auto& [old, next] = entry.second;
    if (instances.replace_holder(old, next)) return false;
    stop(next, handover_cancelled);
    return true;
  });
  for (auto& [id, pair] : open_) {
    pair.old.replace_at.reset();
    repair.leave_in_place(pair.old);
    set_aside_.push_back(pair.old.alloc);
    if (pair.next.standing == Standing::running) out_.handovers[group_.name].add(*pair.next.alloc->handover);
  }
}

std::int32_t Handovers::uncounted() const {
  return static_cast<std::int32_t>(std::ranges::count_if(open_, [&](const auto& entry) {
    const model::Allocation& next = *entry.second.next.alloc;
    return !next.handover->migrates && (!rollout_.is_of_current(next) || was_healthy(next));
  }));
}

void Handovers::begin(std::span<Missing> replacements) const {
  for (Missing& missing : replacements) {
    if (missing.previous == nullptr || missing.canary || missing.group->name != group_.name) continue;
    const model::Allocation& previous = *missing.previous;
    if (const auto open = open_.find(previous.id); open != open_.end()) {
      missing.takes_over = open->second.old.alloc;
      missing.migrates = previous.handover->migrates;
      continue;
    }
    missing.migrates =
        missing.stops_previous_for(StopReason::migration) && migrates_by_handover(snapshot_, group_, previous, now_);
    const bool updates = missing.stops_previous_for(StopReason::update) && updates_by_handover() &&
                         is_worth_keeping(previous, snapshot_.node(previous.node_id).get());
    if (!missing.migrates && !updates) continue;
    missing.takes_over = &previous;
    missing.stop_previous = {};
  }
}

}  // namespace core::scheduler
