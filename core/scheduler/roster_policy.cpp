#include "core/scheduler/roster_policy.hpp"

#include <array>
#include <limits>
#include <utility>

#include "core/model/stop_reason.hpp"
#include "core/scheduler/handovers.hpp"
#include "core/scheduler/late_update.hpp"
#include "core/scheduler/pacing.hpp"
#include "core/scheduler/progress.hpp"

namespace core::scheduler {
namespace {

using RosterView = Roster::View;

std::int64_t no_limit(const RosterView&, const model::Allocation&) { return std::numeric_limits<std::int32_t>::max(); }

std::int64_t limit_of_update(const RosterView& view, const model::Allocation& alloc) {
  const auto& update = view.group.update;
  return update && update->max_parallel > 0 ? update->max_parallel : no_limit(view, alloc);
}

std::int64_t limit_of_migrate(const RosterView& view, const model::Allocation&) {
  return view.group.migrate ? view.group.migrate->max_parallel : 1;
}

std::int64_t limit_of_templates(const RosterView&, const model::Allocation& alloc) { return restart_limit(alloc); }

bool overlooks_nothing(const RosterView&, const model::Allocation&, model::Serving) { return false; }

bool overlooks_as_update(const RosterView& view, const model::Allocation& alloc, model::Serving) {
  const auto& update = alloc.job->find_group(view.group.name)->update;
  return update && update->health_check != "checks";
}

// If updates ignore the checks, the job can be deployed with one that never passes, so nothing waits for a first pass.
bool overlooks_first_pass(const RosterView& view, const model::Allocation& alloc, model::Serving result) {
  return result == model::Serving::checks_pending && overlooks_as_update(view, alloc, result);
}

bool overlooks_as_migrate(const RosterView& view, const model::Allocation& alloc, model::Serving result) {
  return (view.group.migrate && view.group.migrate->health_check == "task_states") ||
         overlooks_first_pass(view, alloc, result);
}

bool never_leaves(const RosterView&, const model::Allocation&) { return false; }

// If the roster lacks the replacement, the caller is cancelling the handover.
bool leaves_soon(const RosterView& view, const model::Allocation& alloc) {
  return alloc.is_migrating() || (awaits_stop(view.state, alloc) && view.instances.contains(alloc.next_allocation));
}

// Drains and handovers go before restarts.
bool leaves_some_day(const RosterView& view, const model::Allocation& alloc) {
  const auto next = view.state.alloc(alloc.next_allocation);
  return alloc.is_migrating() || (next != nullptr && !next->terminal()) ||
         (view.state.node(alloc.node_id)->drain_strategy && !view.job.is_per_node());
}

// A stand-in is not migrated. If its group starts replacements first, it stays until the drain's deadline.
bool leaves_unless_standing_in(const RosterView& view, const model::Allocation& alloc) {
  return alloc.is_migrating() && (alloc.index() < view.group.count.value_or(1) ||
                                  !migrates_by_handover(view.state, view.group, alloc, view.observed.now));
}

void assess_nothing(const RosterView&, Roster::Instance&) {}

void assess_update(const RosterView& view, Roster::Instance& one) {
  using enum Roster::Condition;
  const model::Allocation& alloc = *one.alloc;
  const bool is_updated = alloc.deployment_id.empty()
                              ? !alloc.terminal() && !is_older(alloc, view.job) && is_late_update(view.state, alloc)
                              : alloc.deployment_id == view.deployment_id;
  one.is_under_way = is_updated && !was_healthy(alloc);
  const bool needs_health = is_updated || !alloc.deployment_id.empty() || alloc.health().has_value();
  if (one.condition == serving && needs_health && !was_healthy(alloc)) one.condition = unproven;
}

// As in Nomad, any verdict ends a migration, so that `healthy_deadline` bounds the wait.
void assess_migration(const RosterView& view, Roster::Instance& one) {
  using enum Roster::Condition;
  if (one.condition <= failed) return;
  const model::Allocation& alloc = *one.alloc;
  const auto previous = alloc.health().has_value()
                            ? nullptr
                            : view.state.alloc(alloc.handover ? alloc.handover->from : alloc.previous_allocation);
  one.is_under_way = alloc.is_migrating() || (previous != nullptr && previous->is_migrating());
  if (one.condition == serving && !alloc.health().has_value()) one.condition = unproven;
}

// An instance that was healthy may have moved for the spread, so its stand-in stays until it is found healthy again.
void assess_lower_count(const RosterView& view, Roster::Instance& one) {
  const model::Allocation& alloc = *one.alloc;
  const bool awaits_health = (view.group.migrate || !alloc.deployment_id.empty()) && !was_healthy(alloc);
  if (one.condition != Roster::Condition::serving || !awaits_health || alloc.create_index < view.job.job_modify_index ||
      (view.job.spreads.empty() && view.group.spreads.empty()))
    return;
  const auto previous = view.state.alloc(alloc.previous_allocation);
  if (alloc.reschedule_tracker ||
      (previous != nullptr && model::stop_reason(*previous) == model::StopReason::migration))
    one.condition = Roster::Condition::unproven;
}

// A turn lasts until its allocation is steady.
void assess_restart(const RosterView& view, Roster::Instance& one) {
  using enum Roster::Condition;
  const bool has_turn = one.alloc->desired_transition.has_restart_turn();
  const bool is_steady = one.condition >= leaving && (!view.observed.is_steady || view.observed.is_steady(*one.alloc));
  if (one.condition == serving && !is_steady) one.condition = has_turn ? leaving : unproven;
  one.is_under_way = one.condition == leaving || (one.condition == failing && has_turn);
}

// In the order of Roster::Purpose.
constexpr std::array<RosterPolicy, 5> roster_policies{{
    {.limit = limit_of_update,
     .overlooks = overlooks_as_update,
     .is_leaving = leaves_soon,
     .assess = assess_update,
     .pairs_handovers = true,
     .turn_is_outage = true,
     .tries_version = true},
    {.limit = limit_of_migrate,
     .overlooks = overlooks_as_migrate,
     .is_leaving = leaves_soon,
     .assess = assess_migration,
     .pairs_handovers = true,
     .turn_is_outage = true,
     .moves = true},
    // Restarts keep the caller's order, or frequent changes would always restart the same instance.
    {.limit = limit_of_templates,
     .overlooks = overlooks_first_pass,
     .is_leaving = leaves_some_day,
     .assess = assess_restart,
     .keeps_order = true,
     .tries_templates = true},
    {.limit = no_limit,
     .overlooks = overlooks_first_pass,
     .is_leaving = leaves_unless_standing_in,
     .assess = assess_lower_count,
     .pairs_handovers = true,
     .turn_is_outage = true,
     .keeps_count = true},
    {.limit = limit_of_migrate,
     .overlooks = overlooks_nothing,
     .is_leaving = never_leaves,
     .assess = assess_nothing,
     .counts_canaries = true},
}};

}  // namespace

const RosterPolicy& policy_of(Roster::Purpose purpose) { return roster_policies.at(std::to_underlying(purpose)); }

}  // namespace core::scheduler
