#include "core/server/leader/handover_watch.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/scheduler/handovers.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {

void HandoverWatch::begin(Now now, Effects&) {
  state::for_each_listed(leader_.state().shortlists().allocs_in_transition(),
                         [&](const state::Ref<model::Allocation>& alloc) {
                           if (alloc->handover) open_.try_emplace(alloc->id);
                         });
  if (!open_.empty()) look_at_ = now.instant;
}

void HandoverWatch::applied(Now now, const state::Command& command, const state::Applied& result, Effects&) {
  if (const auto* const plan = base::get_if<state::ApplyPlanResult>(&command))
    for (const model::Allocation& alloc : plan->placements)
      if (alloc.handover) open_.try_emplace(alloc.id);
  const auto matters = [](const state::Touched& row) {
    return row.table == state::Table::allocs || row.table == state::Table::nodes ||
           row.table == state::Table::deployments;
  };
  if (!open_.empty() && std::ranges::any_of(result.touched, matters))
    look_at_ = std::min(look_at_, now.instant + gathering_window);
}

void HandoverWatch::wake(Now now, Effects& effects) {
  if (deadline() > now.instant) return;
  look_at_ = Instant::never();
  const state::State& state = leader_.state();
  state::UpdateDesiredTransition command;
  command.time = now.wall;
  std::set<std::pair<std::string, std::string>> evaluated;
  for (auto each = open_.begin(); each != open_.end();) {
    const auto next = state.alloc(each->first);
    const auto old = next != nullptr && next->handover ? state.alloc(next->handover->from) : nullptr;
    if (old == nullptr || !model::is_taking_over(*next, *old)) {
      each = open_.erase(each);
      continue;
    }
    const auto job = look(now, *old, *next, each->second, command) ? state.job(old->namespace_, old->job_id) : nullptr;
    if (job != nullptr && evaluated.emplace(job->namespace_, job->id).second)
      command.evals.push_back(evaluation_of(*job, model::EvalTrigger::alloc_stop, now, leader_.rng()));
    ++each;
  }
  if (command.evals.empty()) return;
  for (const auto& [id, transition] : command.transitions)
    log(effects, world::LogLevel::warn, "nomad.handovers", "cancelling a migration whose replacement is unhealthy",
        {{"alloc_id", id}});
  is_proposing_ = true;
  const auto then = [this](Now at, const Outcome& outcome, Effects&) {
    is_proposing_ = false;
    if (outcome.is_applied()) return;
    for (auto& [id, watched] : open_) watched = {};
    look_at_ = at.instant + 1s;
  };
  leader_.propose(now, std::move(command), {.then = then}, effects);
}

bool HandoverWatch::look(Now now, const model::Allocation& old, const model::Allocation& next, Watched& watched,
                         state::UpdateDesiredTransition& command) {
  const auto node = leader_.state().node(old.node_id);
  const auto time = scheduler::handover_time(leader_.state(), old, next);
  if (!time) {
    const bool cancels = next.handover->migrates && old.is_migrating() &&
                         !old.desired_transition.no_shutdown_delay.value_or(false) && scheduler::is_unhealthy(next) &&
                         node != nullptr && !node->drain_strategy;
    if (cancels) command.transitions[old.id].migrate = false;
    return cancels;
  }
  if (*time > now.wall) {
    look_at_ = std::min(look_at_, now.instant + std::min(*time - now.wall, longest_wait));
    return false;
  }
  // The scheduler may disagree, for example if the clock is set back. It waits for an unreachable node on purpose.
  const std::uint64_t index = std::max(old.modify_index, next.modify_index);
  const bool is_due = watched.evaluated_for != index || watched.again_at <= now.instant;
  const bool is_reachable = node != nullptr && node->status == model::NodeStatus::ready;
  if (is_due) watched = {index, is_reachable ? now.instant + longest_wait : Instant::never()};
  look_at_ = std::min(look_at_, watched.again_at);
  return is_due;
}

}  // namespace core::server
