#include "core/server/leader/deployments.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/scheduler/in_service.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/progress.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/scheduler/roster.hpp"
#include "core/server/leader/rollback.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::server {
namespace {

namespace text = model::deployment_text;

/// A check reads all allocations of a job, and a new leader checks every active deployment. Other events are handled
/// between two wake-ups.
constexpr std::size_t max_deployments_a_wake = 16;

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

/// Whether a group that is past its canaries has fewer allocations than its count. A failed one still counts.
bool has_empty_instance(const state::State& state, const model::Deployment& deployment, const model::Job& job) {
  if (job.is_system() || deployment.status != model::DeploymentStatus::running) return false;
  std::map<std::string_view, std::int32_t> held;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->server_terminal() && alloc->next_allocation.empty()) ++held[alloc->task_group];
    return true;
  });
  return std::ranges::any_of(job.task_groups, [&](const model::TaskGroup& group) {
    const auto part = deployment.task_groups.find(group.name);
    const bool rolls =
        part != deployment.task_groups.end() && (part->second.promoted || part->second.desired_canaries == 0);
    return rolls && held[group.name] < group.count.value_or(1);
  });
}

}  // namespace

/// The actions that a deployment's allocations require.
struct Deployments::Sight {
  bool fails = false;
  bool rolls_back = false;
  std::vector<std::string> to_replace;  // unhealthy allocations that may be rescheduled
  // the latest index at which an allocation became healthy, recovered from a restart or left its instance empty
  std::uint64_t healthy_since = 0;
};

void Deployments::begin(Now now, Effects&) {
  for (auto it = leader_.state().shortlists().active_deployments().begin(); !it.at_end(); ++it)
    look_at(it->key, now.instant);
  // The previous leader may have lost leadership right after a collection.
  for (const auto& [id, when] : due_) collected_at_[id] = leader_.state().table_index(state::Table::allocs);
}

void Deployments::applied(Now now, const state::Command& command, const state::Applied& result, Effects&) {
  // Releasing a job that was not held changes no rows, and must not restart its progress deadline.
  const auto* const hold = base::get_if<state::HoldJob>(&command);
  if (hold != nullptr && !hold->held && result.error.empty() && !result.touched.empty()) note_release(now, *hold);
  if (base::holds_alternative<state::DeleteEvals>(command)) note_collection(now, result);
  for (const state::Touched& row : result.touched) {
    if (row.table == state::Table::deployments) look_at(row.key, now.instant + gathering_window);
    if (row.table != state::Table::allocs || setbacks_.empty()) continue;
    // The deployment's row does not change when a healthy allocation stops or returns, or when one ends without a
    // health status.
    const auto alloc = leader_.state().alloc(row.key);
    if (alloc != nullptr && setbacks_.contains(alloc->deployment_id) &&
        (health_of(*alloc).has_value() || alloc->server_terminal()))
      look_at(alloc->deployment_id, now.instant + gathering_window);
  }
}

void Deployments::note_release(Now now, const state::HoldJob& release) {
  const auto deployment = leader_.state().latest_deployment(release.namespace_, release.job_id);
  if (deployment == nullptr || !deployment->active()) return;
  released_at_[deployment->id] = now.wall;
  look_at(deployment->id, now.instant + gathering_window);
}

void Deployments::note_collection(Now now, const state::Applied& result) {
  const state::State& state = leader_.state();
  for (auto it = state.shortlists().active_deployments().begin(); !it.at_end(); ++it) {
    const auto deployment = state.deployment(it->key);
    if (!std::ranges::binary_search(result.touched,
                                    state::watch::job_allocs(deployment->namespace_, deployment->job_id)))
      continue;
    collected_at_[it->key] = state.index();
    look_at(it->key, now.instant + gathering_window);
  }
}

void Deployments::look_at(const std::string& id, Instant when) {
  const auto [place, fresh] = due_.emplace(id, when);
  if (!fresh && when < place->second) queue_.erase({std::exchange(place->second, when), id});
  if (!proposing_.contains(id)) queue_.emplace(place->second, id);
}

Instant Deployments::deadline() const { return queue_.empty() ? Instant::never() : queue_.begin()->first; }

void Deployments::wake(Now now, Effects& effects) {
  std::vector<std::string> due;
  while (due.size() < max_deployments_a_wake && deadline() <= now.instant)
    due.push_back(std::move(queue_.extract(queue_.begin()).value().second));
  std::ranges::sort(due);
  for (const std::string& id : due) {
    queue_.erase({due_.at(id), id});  // an earlier check may have queued it again
    due_.erase(id);
    const auto deployment = leader_.state().deployment(id);
    if (deployment != nullptr && deployment->active()) {
      look(now, *deployment, effects);
    } else {
      setbacks_.erase(id);
      released_at_.erase(id);
      collected_at_.erase(id);
    }
  }
}

void Deployments::look(Now now, const model::Deployment& deployment, Effects& effects) {
  const auto job = leader_.state().job(deployment.namespace_, deployment.job_id);
  // The scheduler cancels deployments whose job was deleted, stopped or updated.
  if (job == nullptr || job->stop || job->version != deployment.job_version ||
      job->create_index != deployment.job_create_index)
    return;
  // A held job gets no placements and cannot make progress. Releasing it restarts the deadline.
  if (state::is_held(leader_.state(), *job)) return;
  const Sight sight = sight_of(now, deployment, *job);
  if (sight.fails) return fail(now, deployment, text::unhealthy, sight.rolls_back, effects);

  if (deployment.status == model::DeploymentStatus::paused) {
    setbacks_.erase(deployment.id);
  } else {
    const std::set<std::string> done = done_groups(leader_.state(), deployment, *job);
    WallTime timeout;
    bool rolls_back = false;
    for (const auto& [name, group] : deployment.task_groups) {
      WallTime due = progress_due(now, deployment, name, done.contains(name));
      if (!due.is_set()) continue;
      if (const auto released = released_at_.find(deployment.id); released != released_at_.end())
        due = std::max(due, released->second + group.progress_deadline);
      if (!timeout.is_set() || due < timeout) timeout = due;
      rolls_back |= group.auto_revert;
    }
    if (timeout.is_set() && timeout <= now.wall) return fail(now, deployment, text::no_progress, rolls_back, effects);
    if (timeout.is_set()) look_at(deployment.id, now.instant + std::min(timeout - now.wall, longest_wait));
  }

  const bool all_canaries = std::ranges::all_of(deployment.task_groups, [&](const auto& group) {
    const auto healthy = std::ranges::count_if(group.second.placed_canaries, [&](const std::string& id) {
      const auto alloc = leader_.state().alloc(id);
      return alloc != nullptr && alloc->serves() && scheduler::was_healthy(*alloc) &&
             !scheduler::fails_update_checks(*alloc);
    });
    return healthy >= group.second.desired_canaries;
  });
  if (deployment.promotes_itself() && all_canaries) {
    log(effects, world::LogLevel::info, "nomad.deployments_watcher", "promoting canaries",
        {{"deployment_id", deployment.id}, {"job", job->id}});
    return propose(
        now, deployment.id,
        state::PromoteDeployment{deployment.id, {}, evaluation_of(deployment, *job, now, leader_.rng()), now.wall},
        effects);
  }
  if (sight.to_replace.empty() && has_been_evaluated_since(*job, sight.healthy_since)) return;
  state::UpdateDesiredTransition command;
  command.time = now.wall;
  for (const std::string& id : sight.to_replace) command.transitions[id].reschedule = true;
  command.evals = {evaluation_of(deployment, *job, now, leader_.rng())};
  propose(now, deployment.id, std::move(command), effects);
}

WallTime Deployments::progress_due(Now now, const model::Deployment& deployment, const std::string& name,
                                   bool is_done) {
  const model::DeploymentState& group = deployment.task_groups.at(name);
  std::map<std::string, WallTime>& setbacks = setbacks_[deployment.id];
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

Deployments::Sight Deployments::sight_of(Now now, const model::Deployment& deployment, const model::Job& job) const {
  Sight sight;
  leader_.state().allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    const auto group = deployment.task_groups.find(alloc->task_group);
    const auto healthy = health_of(*alloc);
    if (alloc->deployment_id != deployment.id || group == deployment.task_groups.end()) return true;
    // The plan that stopped it still waited for its health, so only another evaluation can complete the deployment.
    if (alloc->server_terminal() && group->second.is_done() && healthy != true)
      sight.healthy_since = std::max(sight.healthy_since, alloc->modify_index);
    if (!healthy) return true;
    if (*healthy) {
      sight.healthy_since = std::max(sight.healthy_since, alloc->deployment_status->modify_index);
      // The scheduler replaces fewer allocations while a task waits to restart, so it needs an evaluation after the
      // restart.
      if (alloc->serves() && has_restarted(*alloc))
        sight.healthy_since = std::max(sight.healthy_since, alloc->modify_index);
      // The same holds after a check has recovered, and after a reboot, which does not count as a restart.
      if (scheduler::is_in_service(*alloc)) sight.healthy_since = std::max(sight.healthy_since, alloc->modify_index);
      return true;
    }
    if (alloc->server_terminal()) return true;  // the allocation is already being stopped
    // Without a progress deadline, one unhealthy allocation fails the deployment. With a deadline, the allocation is
    // rescheduled for as long as its reschedule policy allows.
    if (group->second.progress_deadline <= Duration{} || !scheduler::has_attempts_left(*alloc, now.wall)) {
      sight.fails = true;
      sight.rolls_back |= group->second.auto_revert;
    } else if (!alloc->desired_transition.reschedule.value_or(false)) {
      sight.to_replace.push_back(alloc->id);
    }
    return true;
  });
  // An update may wait for an instance whose allocation has failed. Once that is collected, the instance can be filled.
  if (const auto collected = collected_at_.find(deployment.id);
      collected != collected_at_.end() && has_empty_instance(leader_.state(), deployment, job))
    sight.healthy_since = std::max(sight.healthy_since, collected->second);
  return sight;
}

bool Deployments::has_been_evaluated_since(const model::Job& job, std::uint64_t index) const {
  if (index == 0) return true;
  const auto gate = state::gate_of(leader_.state(), job);
  bool found = false;
  leader_.state().evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
    const bool is_delayed = eval->status == model::EvalStatus::pending && eval->wait_until.is_set();
    if (gate != nullptr && gate->update != nullptr && gate->eval_id == eval->id) return true;  // it has not run
    found = eval->status != model::EvalStatus::canceled && !is_delayed &&
            (eval->snapshot_index != 0 ? eval->snapshot_index : eval->create_index) >= index;
    return !found;
  });
  return found;
}

void Deployments::fail(Now now, const model::Deployment& deployment, std::string_view why, bool rolls_back,
                       Effects& effects) {
  Rollback rollback = rollback_of(leader_.state(), deployment, why, rolls_back, now.wall);
  log(effects, world::LogLevel::warn, "nomad.deployments_watcher", "deployment failed",
      {{"deployment_id", deployment.id}, {"job", deployment.job_id}, {"reason", rollback.description}});
  const auto job = leader_.state().job(deployment.namespace_, deployment.job_id);
  state::UpdateDeployment command{.deployment_id = deployment.id, .healthy = {}, .unhealthy = {}};
  command.change =
      model::DeploymentChange{deployment.id, model::DeploymentStatus::failed, std::move(rollback.description)};
  command.job = std::move(rollback.job);
  command.only_if_current = command.job != nullptr;
  command.eval = evaluation_of(deployment, *job, now, leader_.rng());
  command.time = now.wall;
  propose(now, deployment.id, std::move(command), effects);
}

// Proposes the command, and then checks the deployment again even if the proposal failed, because the state may have
// changed.
void Deployments::propose(Now now, const std::string& id, state::Command command, Effects& effects) {
  if (!leader_.knows(level_of_deployments)) return look_at(id, now.instant + longest_wait);
  proposing_.insert(id);
  if (const auto due = due_.find(id); due != due_.end()) queue_.erase({due->second, id});
  const auto then = [this, id](Now at, const Outcome& outcome, Effects&) {
    proposing_.erase(id);
    look_at(id, at.instant + (outcome.is_applied() ? gathering_window : 1s));
  };
  leader_.propose(now, std::move(command), {.then = then}, effects);
}

}  // namespace core::server
