#include "core/server/leader/handover_watch.hpp"

#include <algorithm>
#include <utility>

#include "core/scheduler/handovers.hpp"
#include "core/server/leader/job_rows.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::server {
namespace {

/// Returns the allocation that `next` is taking over from, or null.
state::Ref<model::Allocation> handing_over_to(const state::State& state, const model::Allocation& next) {
  const auto old = next.handover ? state.alloc(next.handover->from) : nullptr;
  return old != nullptr && model::is_taking_over(next, *old) ? old : nullptr;
}

bool is_to_cancel(const model::Allocation& old, const model::Allocation& next, const model::Node* node) {
  return next.handover->migrates && old.is_migrating() && !old.desired_transition.no_shutdown_delay.value_or(false) &&
         scheduler::is_unhealthy(next) && node != nullptr && !node->drain_strategy;
}

}  // namespace

void HandoverWatch::all_keys(VisitKey visit) {
  jobs_in_transition(
      state(), nullptr, [&](const auto& next) { return handing_over_to(state(), next) != nullptr; }, visit);
}

void HandoverWatch::keys_of(const state::Touched& row, VisitKey visit) {
  jobs_in_transition(state(), &row, [&](const auto& next) { return handing_over_to(state(), next) != nullptr; }, visit);
  followed_jobs_of(row, visit);
}

Decision HandoverWatch::decide(Now now, const std::string& key, Memory& /*memory*/) {
  const auto job = state().row<state::Jobs>(key);
  Decision out;
  state::UpdateDesiredTransition command{{}, {}, now.wall};
  bool is_due = false;
  for (const model::Allocation* const next : allocs_of(state(), key)) {
    const auto old = handing_over_to(state(), *next);
    out.waits |= old != nullptr;
    if (old == nullptr || job == nullptr) continue;
    const auto node = state().node(old->node_id);
    const auto time = scheduler::handover_time(state(), *old, *next);
    if (!time && is_to_cancel(*old, *next, node.get())) {
      command.transitions[old->id].migrate = false;
      out.notes.push_back({world::LogLevel::warn,
                           "nomad.handovers",
                           "cancelling a migration whose replacement is unhealthy",
                           {{"alloc_id", old->id}}});
    } else if (time && *time > now.wall) {
      out.set_alarm(*time);
    } else if (time && !is_due) {
      // The scheduler may disagree, for example if the clock is set back. It waits for an unreachable node on purpose.
      const bool repeats = node != nullptr && node->status == model::NodeStatus::ready;
      const WallTime since = repeats ? std::max(*time, now.wall + -longest_wait) : *time;
      // The plan that cancels a paused deployment has still waited for it.
      const auto deployment = state().deployment(next->deployment_id);
      const bool is_cancelled = deployment != nullptr && deployment->status == model::DeploymentStatus::cancelled;
      is_due = evaluated_index(state(), *job, since) <
               std::max({old->modify_index, next->modify_index, is_cancelled ? deployment->modify_index : 0});
      if (repeats) out.again = now.instant + longest_wait;
    }
  }
  if (!is_due && command.transitions.empty()) return out;
  command.evals = {evaluation_of(*job, model::EvalTrigger::alloc_stop, now, leader().rng())};
  out.commands.emplace_back(std::move(command));
  return out;
}

}  // namespace core::server
