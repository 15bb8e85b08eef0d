#include "core/server/leader/deployments.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/model/running.hpp"
#include "core/model/serving.hpp"
#include "core/scheduler/in_service.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/progress.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/scheduler/roster.hpp"
#include "core/server/leader/job_rows.hpp"
#include "core/server/leader/rollback.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/touched_job.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::server {
namespace {

namespace text = model::deployment_text;

// Returns the allocation's deployment health. A failed allocation without a health status counts as unhealthy, because
// clients report no health for an allocation that fails during an in-place update.
std::optional<bool> health_of(const model::Allocation& alloc) {
  if (alloc.deployment_status && alloc.deployment_status->healthy) return alloc.deployment_status->healthy;
  return scheduler::counts_as_failed(alloc) ? std::optional(false) : std::nullopt;
}

bool has_restarted(const model::Allocation& alloc) {
  return std::ranges::any_of(alloc.task_states, [](const auto& task) { return task.second.restarts > 0; });
}

/// Returns the groups that are complete or whose canaries are ready for promotion.
std::set<std::string> done_groups(const state::State& state, const model::Deployment& deployment,
                                  const model::Job& job) {
  if (std::ranges::none_of(deployment.task_groups, [](const auto& group) { return group.second.is_done(); })) return {};
  auto by_group = scheduler::allocs_by_group(state, job);
  std::set<std::string> done;
  for (const auto& [name, group] : deployment.task_groups) {
    // scheduler::Progress counts instances by index, which system allocations lack, so use only the deployment's
    // counters for them.
    const bool is_past_canaries = group.promoted || group.desired_canaries == 0;
    const bool counts_nodes = job.is_system() && is_past_canaries;
    // The counters can be met while the scheduler still has an old allocation to replace, which keeps the deployment
    // open.
    const auto is_left_over = [&](const model::Allocation* alloc) {
      return !alloc->terminal() && alloc->client_status == model::ClientStatus::running &&
             scheduler::is_older(*alloc, job);
    };
    if (is_past_canaries && !counts_nodes && std::ranges::any_of(by_group[name], is_left_over)) continue;
    if (group.is_done() && (counts_nodes || scheduler::Progress(deployment.id, by_group[name]).is_done(group)))
      done.insert(name);
  }
  return done;
}

/// How many instances of the groups that are past their canaries have no allocation, and wait for neither room nor a
/// delayed evaluation. An update may wait for a failed allocation; once that is collected, its instance can be filled.
std::int64_t empty_instances(const state::State& state, const model::Deployment& deployment, const model::Job& job) {
  if (job.is_system() || deployment.status != model::DeploymentStatus::running) return 0;
  std::map<std::string_view, std::int64_t> held;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    const auto follow_up = alloc->server_terminal() ? state.eval(alloc->followup_eval_id) : nullptr;
    if (alloc->next_allocation.empty() && (!alloc->server_terminal() || (follow_up && !follow_up->terminal())))
      ++held[alloc->task_group];
    return true;
  });
  const auto summary = state.job_summary(job.namespace_, job.id);
  if (summary != nullptr)
    for (const auto& [name, totals] : summary->summary) held[name] += totals.queued;
  std::int64_t empty = 0;
  for (const auto& [name, part] : deployment.task_groups)
    if (const model::TaskGroup* const group = job.find_group(name);
        group && (part.promoted || part.desired_canaries == 0))
      empty += std::max<std::int64_t>(0, group->count.value_or(1) - held[name]);
  return empty;
}

/// The roster lets an update take an old allocation that does not serve, although it would keep one that does.
bool may_be_replaced_early(const model::Allocation& alloc, const model::Job& job, const model::DeploymentState& group) {
  return !alloc.terminal() && scheduler::is_older(alloc, job) && (group.promoted || group.desired_canaries == 0) &&
         (model::serving_if_reachable(alloc) != model::Serving::serving || alloc.desired_transition.has_restart_turn());
}

/// What a deployment's allocations call for.
struct AllocVerdicts {
  bool fails = false;
  bool rolls_back = false;
  std::vector<std::string> to_replace;  // unhealthy allocations that may be rescheduled
  std::uint64_t changed_at = 0;         // the latest change that may let the scheduler go on
};

AllocVerdicts verdicts_of(Now now, const state::State& state, const model::Deployment& deployment,
                          const model::Job& job) {
  AllocVerdicts out;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    const auto group = deployment.task_groups.find(alloc->task_group);
    if (group != deployment.task_groups.end() && may_be_replaced_early(*alloc, job, group->second))
      out.changed_at = std::max(out.changed_at, alloc->modify_index);
    const auto healthy = health_of(*alloc);
    if (alloc->deployment_id != deployment.id || group == deployment.task_groups.end()) return true;
    // The plan that stopped it still waited for its health, so only another evaluation can complete the deployment.
    if (alloc->server_terminal() && group->second.is_done() && healthy != true)
      out.changed_at = std::max(out.changed_at, alloc->modify_index);
    if (!healthy) return true;
    if (*healthy) {
      out.changed_at = std::max(out.changed_at, alloc->deployment_status->modify_index);
      // The scheduler replaces fewer allocations while one is out of service, so it needs an evaluation after a
      // restart, a reboot or the recovery of a check.
      if ((model::is_running(*alloc) && has_restarted(*alloc)) || scheduler::is_available(*alloc))
        out.changed_at = std::max(out.changed_at, alloc->modify_index);
      return true;
    }
    if (alloc->server_terminal()) return true;  // the allocation is already being stopped
    // Without a progress deadline, one unhealthy allocation fails the deployment. With a deadline, the allocation is
    // rescheduled for as long as its reschedule policy allows.
    if (group->second.progress_deadline <= Duration{} || !scheduler::has_attempts_left(*alloc, now.wall)) {
      out.fails = true;
      out.rolls_back |= group->second.auto_revert;
    } else if (!alloc->desired_transition.reschedule.value_or(false)) {
      out.to_replace.push_back(alloc->id);
    }
    return true;
  });
  return out;
}

/// What the leader has noted about a job's active deployment.
struct DeploymentNotes {
  std::string id;
  WallTime released_at{};  // when the job was last released from a hold
  bool is_held = false;
  /// The new progress deadlines of groups that had enough healthy allocations and then lost some.
  std::map<std::string, WallTime> setbacks{};
  std::int64_t empty_instances = 0;
  std::uint64_t emptied_at = 0;  // the index at which that number last grew
  std::uint64_t evaluated = 0;   // kept, so that collecting an evaluation does not cause another
};

WallTime last_release(const state::State& state, const model::Job& job) {
  WallTime out;
  state.history_of(job.namespace_, job.id, [&](const state::Ref<model::HistoryEntry>& entry) {
    if (entry->kind == model::HistoryKind::released) out = WallTime{entry->time};
    return true;
  });
  return out;
}

/// Returns the group's progress deadline. Unset if the group is waiting for nothing or has no deadline.
WallTime progress_due(Now now, const model::Deployment& deployment, const std::string& name, bool is_done,
                      std::map<std::string, WallTime>& setbacks) {
  const model::DeploymentState& group = deployment.task_groups.at(name);
  if (is_done) setbacks.erase(name);
  if (is_done || group.progress_deadline <= Duration{}) return {};
  // `require_progress_by` is set at the first placement. Until then, measure the deadline from the deployment's
  // creation.
  if (!group.require_progress_by.is_set()) return WallTime{deployment.create_time} + group.progress_deadline;
  if (!group.is_done()) return group.require_progress_by;
  // A canary may exit after waiting days for promotion, so its replacement gets a full deadline.
  const WallTime setback = setbacks.try_emplace(name, now.wall + group.progress_deadline).first->second;
  return std::max(group.require_progress_by, setback);
}

struct ProgressDeadline {
  WallTime time;
  bool rolls_back = false;
};

ProgressDeadline progress_deadline(Now now, const state::State& state, const model::Deployment& deployment,
                                   const model::Job& job, DeploymentNotes& notes) {
  ProgressDeadline out;
  if (deployment.status == model::DeploymentStatus::paused) {
    notes.setbacks.clear();
    return out;
  }
  const std::set<std::string> done = done_groups(state, deployment, job);
  for (const auto& [name, group] : deployment.task_groups) {
    WallTime due = progress_due(now, deployment, name, done.contains(name), notes.setbacks);
    if (!due.is_set()) continue;
    if (notes.released_at.is_set()) due = std::max(due, notes.released_at + group.progress_deadline);
    if (!out.time.is_set() || due < out.time) out.time = due;
    out.rolls_back |= group.auto_revert;
  }
  return out;
}

bool are_canaries_ready(const state::State& state, const model::Deployment& deployment) {
  return std::ranges::all_of(deployment.task_groups, [&](const auto& group) {
    const auto healthy = std::ranges::count_if(group.second.placed_canaries, [&](const std::string& id) {
      const auto alloc = state.alloc(id);
      return alloc != nullptr && model::is_running(*alloc) && scheduler::was_healthy(*alloc) &&
             !scheduler::fails_update_checks(*alloc);
    });
    return healthy >= group.second.desired_canaries;
  });
}

Decision failure(Now now, Leader& leader, const model::Deployment& deployment, const model::Job& job,
                 std::string_view why, bool rolls_back) {
  Rollback rollback = rollback_of(leader.state(), deployment, why, rolls_back, now.wall);
  Decision out{.notes = {{world::LogLevel::warn,
                          "nomad.deployments_watcher",
                          "deployment failed",
                          {{"deployment_id", deployment.id}, {"job", job.id}, {"reason", rollback.description}}}}};
  state::UpdateDeployment command{.deployment_id = deployment.id, .healthy = {}, .unhealthy = {}};
  command.change =
      model::DeploymentChange{deployment.id, model::DeploymentStatus::failed, std::move(rollback.description)};
  command.job = std::move(rollback.job);
  command.only_if_current = command.job != nullptr;
  command.eval = evaluation_of(deployment, job, now, leader.rng());
  command.time = now.wall;
  out.commands.emplace_back(std::move(command));
  return out;
}

Decision next_deployment_step(Now now, Leader& leader, const model::Deployment& deployment, const model::Job& job,
                              DeploymentNotes& notes) {
  const state::State& state = leader.state();
  AllocVerdicts verdicts = verdicts_of(now, state, deployment, job);
  if (verdicts.fails) return failure(now, leader, deployment, job, text::unhealthy, verdicts.rolls_back);
  const ProgressDeadline deadline = progress_deadline(now, state, deployment, job, notes);
  if (deadline.time.is_set() && deadline.time <= now.wall)
    return failure(now, leader, deployment, job, text::no_progress, deadline.rolls_back);
  if (deployment.promotes_itself() && are_canaries_ready(state, deployment))
    return {.commands = {state::PromoteDeployment{
                deployment.id, {}, evaluation_of(deployment, job, now, leader.rng()), now.wall}},
            .notes = {{world::LogLevel::info,
                       "nomad.deployments_watcher",
                       "promoting canaries",
                       {{"deployment_id", deployment.id}, {"job", job.id}}}}};

  if (!has_due_evaluation(state, job)) {
    const std::int64_t empty = empty_instances(state, deployment, job);
    if (std::exchange(notes.empty_instances, empty) < empty) notes.emptied_at = state.table_index(state::Table::allocs);
    if (empty > 0) verdicts.changed_at = std::max(verdicts.changed_at, notes.emptied_at);
    notes.evaluated = std::max(notes.evaluated, evaluated_index(state, job));
  }
  if (verdicts.to_replace.empty() &&
      (verdicts.changed_at <= notes.evaluated || verdicts.changed_at <= evaluated_index(state, job)))
    return {.waits = true, .alarm = deadline.time};
  state::UpdateDesiredTransition command{{}, {evaluation_of(deployment, job, now, leader.rng())}, now.wall};
  for (const std::string& id : verdicts.to_replace) command.transitions[id].reschedule = true;
  return {.commands = {std::move(command)}};
}

}  // namespace

void Deployments::all_keys(VisitKey visit) {
  for (auto it = state().shortlists().active_deployments().begin(); !it.at_end(); ++it)
    keys_of(state::watch::deployment(it->key), visit);
}

void Deployments::keys_of(const state::Touched& row, VisitKey visit) {
  followed_jobs_of(row, visit);
  if (row.table == state::Table::deployments && state().shortlists().active_deployments().contains(row.key))
    visit_touched_jobs(state(), row, visit);
}

Decision Deployments::decide(Now now, const std::string& key, Memory& memory) {
  const auto job = state().row<state::Jobs>(key);
  const auto deployment = job != nullptr ? state().latest_deployment(job->namespace_, job->id) : nullptr;
  if (deployment == nullptr || !deployment->active()) return {};
  // The scheduler cancels deployments whose job was deleted, stopped or updated, but it does not see a gated version.
  if (job->stop || job->version != deployment->job_version || job->create_index != deployment->job_create_index) {
    Decision out;
    if (state::is_gated(state(), *job))
      out.commands.emplace_back(
          state::UpdateDeployment{.deployment_id = deployment->id,
                                  .change = model::DeploymentChange{deployment->id, model::DeploymentStatus::cancelled,
                                                                    std::string(model::deployment_text::newer_job)},
                                  .time = now.wall});
    return out;
  }
  auto& notes = memory.as<DeploymentNotes>();
  if (notes.id != deployment->id) notes = {deployment->id, last_release(state(), *job)};
  // A held job gets no placements and cannot make progress. Releasing it restarts the deadline.
  if (std::exchange(notes.is_held, state::is_held(state(), *job))) notes.released_at = now.wall;
  if (notes.is_held) return {.waits = true};
  Decision step = next_deployment_step(now, leader(), *deployment, *job, notes);
  if (step.acts() && !leader().knows(level_of_deployments)) return {.again = now.instant + longest_wait};
  return step;
}

}  // namespace core::server
