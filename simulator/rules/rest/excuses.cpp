#include "simulator/rules/rest/excuses.hpp"

#include <algorithm>

#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/state/gates.hpp"
#include "simulator/rules/judging.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace state = core::state;

// The scheduler reschedules up to a second early, and allocations that are due within a second share an evaluation.
constexpr core::Duration follow_up_slack = std::chrono::seconds(2);

template <class Is>
bool stops_only(const state::State& state, const model::Plan& plan, const Is& is) {
  return std::ranges::all_of(plan.stops, [&](const model::AllocStop& stop) { return is(*state.alloc(stop.alloc_id)); });
}

// Such a plan gives them up early, or names another follow-up evaluation for them.
bool only_changes_unknown(const state::State& state, const model::Plan& plan) {
  const auto is_unknown = [&](const model::Allocation& alloc) {
    return alloc.create_index != 0 && state.alloc(alloc.id)->client_status == model::ClientStatus::unknown;
  };
  return plan.stops.size() + plan.placements.size() > 0 && std::ranges::all_of(plan.placements, is_unknown) &&
         stops_only(state, plan, is_unknown);
}

bool only_replaces_failed(const state::State& state, const model::Plan& plan) {
  const auto replaces_failed = [&](const model::Allocation& placed) {
    const auto previous = placed.create_index == 0 ? state.alloc(placed.previous_allocation) : nullptr;
    return previous != nullptr && !previous->server_terminal() && core::scheduler::counts_as_failed(*previous);
  };
  return !plan.placements.empty() && std::ranges::all_of(plan.placements, replaces_failed) &&
         stops_only(state, plan, [&](const model::Allocation& victim) { return victim.job_id != plan.job->id; });
}

// It neither ends nor needs other canaries.
bool only_resizes_deployment(const state::State& state, const model::Plan& plan) {
  return plan.stops.empty() && plan.placements.empty() && plan.deployment == nullptr &&
         plan.deployment_changes.empty() &&
         std::ranges::all_of(plan.deployment_sizes, [&](const model::DeploymentSize& size) {
           const model::DeploymentState& group = state.deployment(size.deployment_id)->task_groups.at(size.group);
           return size.desired_canaries == group.desired_canaries;
         });
}

bool only_updates_halted(const state::State& state, const model::Plan& plan) {
  if (plan.job == nullptr || plan.placements.empty() || !plan.stops.empty()) return false;
  const auto deployment = state.latest_deployment(plan.job->namespace_, plan.job->id);
  if (deployment == nullptr) return false;
  const bool is_halted =
      deployment->status == model::DeploymentStatus::failed || deployment->status == model::DeploymentStatus::paused;
  // A repair before the promotion gets the old version too, and the promotion evaluates the job.
  const auto awaits_promotion = [&](const model::Allocation& alloc) {
    const auto group = deployment->task_groups.find(alloc.task_group);
    return deployment->active() && alloc.create_index >= deployment->create_index &&
           group != deployment->task_groups.end() && group->second.desired_canaries > 0 && !group->second.promoted;
  };
  return std::ranges::all_of(plan.placements, [&](const model::Allocation& alloc) {
    return alloc.create_index != 0 && alloc.job == nullptr && (is_halted || awaits_promotion(alloc));
  });
}

// An old allocation that has fallen ill may leave room for one more replacement beside those under way.
bool awaits_verdict(const state::State& state, const model::Job& job, const model::Plan& plan) {
  const auto deployment = state.latest_deployment(job.namespace_, job.id);
  const auto is_old = [&](const model::Allocation& alloc) { return core::scheduler::is_older(alloc, job); };
  const auto handovers = std::ranges::count_if(plan.placements, [&](const model::Allocation& placed) {
    return placed.create_index == 0 && placed.handover && !placed.handover->migrates &&
           is_old(*state.alloc(placed.handover->from));
  });
  if (deployment == nullptr || deployment->status != model::DeploymentStatus::running || plan.placements.empty() ||
      std::ssize(plan.stops) + handovers != std::ssize(plan.placements) || !stops_only(state, plan, is_old))
    return false;
  bool awaits = false;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    const auto follow_up = state.eval(alloc->followup_eval_id);
    awaits = alloc->deployment_id == deployment->id &&
             (alloc->terminal() ? follow_up != nullptr && !follow_up->terminal() : !alloc->health().has_value());
    return !awaits;
  });
  return awaits;
}

// Whether the system job's update evaluates it again anyway, at the verdict on an allocation that is under way.
bool system_update_goes_on(const state::State& state, const model::Job& job) {
  const auto deployment = state.latest_deployment(job.namespace_, job.id);
  if (!job.is_system() || deployment == nullptr) return false;
  bool goes_on = false;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    goes_on = alloc->deployment_id == deployment->id && !alloc->terminal() && !alloc->health().has_value();
    return !goes_on;
  });
  return goes_on;
}

// Whether the plan places an allocation that a running deployment would wait for until its deadline.
bool advances_update(const state::State& state, const model::Plan& plan) {
  return std::ranges::any_of(plan.placements, [&](const model::Allocation& placed) {
    const auto deployment = state.deployment(placed.deployment_id);
    if (deployment == nullptr || deployment->status != model::DeploymentStatus::running) return false;
    const auto group = deployment->task_groups.find(placed.task_group);
    return group != deployment->task_groups.end() && (group->second.promoted || group->second.desired_canaries == 0);
  });
}

bool explains_wait(const state::State& state, const model::Evaluation& eval, const model::Plan& plan,
                   core::WallTime now) {
  using enum model::EvalTrigger;
  if (eval.status == model::EvalStatus::blocked)
    return excused("plans were refused too often", eval.triggered_by == max_plan_attempts);
  if (eval.status != model::EvalStatus::pending || state::is_gated(state, eval)) return false;
  // STATUS fails an evaluation that stays pending.
  return excused("a failed evaluation is repeated later", eval.triggered_by == failed_follow_up) ||
         excused("an evaluation is about to run", eval.wait_until <= now + follow_up_slack) ||
         excused("an unknown allocation waits for its timeout",
                 eval.triggered_by == max_disconnect_timeout && only_changes_unknown(state, plan));
}

}  // namespace

void Deletions::committed(const state::Command& command, const state::State& before) {
  if (const auto* const update = lost_.empty() ? nullptr : core::base::get_if<state::UpdateEvals>(&command))
    for (const model::Evaluation& eval : update->evals)
      if (const auto lost = lost_.find(state::job_key(eval.namespace_, eval.job_id));
          lost != lost_.end() && eval.snapshot_index > lost->second.index)
        lost->second = {};
  // The snapshot may have been saved between a deletion and the job's next evaluation.
  if (const auto* const restore = core::base::get_if<state::RestoreSnapshot>(&command); restore && restore->last)
    for (auto& [key, lost] : lost_) {
      lost.index = before.index();
      lost.last_allocation = true;
    }
  const auto* const deletion = core::base::get_if<state::DeleteEvals>(&command);
  if (deletion == nullptr) return;
  const auto loss_of = [&](const auto& row) -> Lost& {
    Lost& lost = lost_[state::job_key(row->namespace_, row->job_id)];
    lost.index = before.index();
    return lost;
  };
  for (const std::string& id : deletion->eval_ids)
    if (const auto eval = before.eval(id)) {
      loss_of(eval).evaluation = true;
      loss_of(eval).due_evaluation |= !eval->terminal();
    }
  for (const std::string& id : deletion->alloc_ids)
    if (const auto alloc = before.alloc(id); alloc != nullptr && before.alloc(alloc->next_allocation) == nullptr)
      loss_of(alloc).last_allocation = true;
}

Deletions::Lost Deletions::lost_by(std::string_view namespace_, std::string_view job_id) const {
  const auto found = lost_.find(state::job_key(namespace_, job_id));
  return found != lost_.end() ? found->second : Lost{};
}

// As in Nomad, an instance that has used up its attempts gets new ones only from the next evaluation.
bool Deletions::excuse(const state::State& state, const model::Job& job, const model::Plan& plan) const {
  const Lost lost = lost_by(job.namespace_, job.id);
  return excused("an operator has deleted its evaluation", lost.due_evaluation) ||
         excused("an instance's last allocation was collected",
                 lost.last_allocation && (!advances_update(state, plan) || system_update_goes_on(state, job)));
}

bool Deletions::excuse(const state::Command& command) const {
  const auto is_repeated = [&](const model::Evaluation& eval) {
    return lost_by(eval.namespace_, eval.job_id).evaluation;
  };
  const auto* const evals = only_evaluations_of(command);
  return excused("a collected evaluation is not repeated",
                 evals != nullptr && std::ranges::all_of(*evals, is_repeated));
}

const std::vector<model::Evaluation>* only_evaluations_of(const state::Command& command) {
  if (const auto* const update = core::base::get_if<state::UpdateEvals>(&command)) return &update->evals;
  const auto* const marks = core::base::get_if<state::UpdateDesiredTransition>(&command);
  return marks != nullptr && marks->transitions.empty() ? &marks->evals : nullptr;
}

bool may_wait(const state::State& state, const model::Job& job, const model::Plan& plan, core::WallTime now) {
  bool waits = false;
  state.evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
    waits = explains_wait(state, *eval, plan, now);
    return !waits;
  });
  if (waits) return true;
  // Nomad creates no evaluation in these cases either.
  if (!job.is_per_node())
    return excused("a repair keeps its version while the update is halted", only_updates_halted(state, plan)) ||
           excused("an update goes on at its next verdict or reschedule", awaits_verdict(state, job, plan));
  if (job.is_sysbatch())
    return excused("a finished sysbatch job does not follow the nodes",
                   job.status == model::JobStatus::dead && !job.stop && !plan.placements.empty());
  return excused("a system job's failed allocation is not rescheduled", only_replaces_failed(state, plan)) ||
         excused("a system deployment's total is outdated", only_resizes_deployment(state, plan));
}

}  // namespace simulator::checkers
