#include "core/server/leader/garbage.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/model/killed_tasks.hpp"
#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/scheduler/sticky_volumes.hpp"
#include "core/server/leader/gates/dependencies.hpp"
#include "core/state/holds.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

constexpr Duration crash_retention = 72h;  // a weekend
constexpr std::uint32_t level_of_kept_evals = 6;

/// Returns the cutoff time for objects of this age.
WallTime before(WallTime now, Duration age) { return WallTime{now.unix_ns - age.count()}; }

/// Whether the allocation ended before the cutoff and is not needed for rescheduling.
bool is_old(const model::Allocation& alloc, const model::Job* job, WallTime until) {
  if (!alloc.client_terminal() || alloc.modify_time > until.unix_ns) return false;
  if (job == nullptr || job->stop || job->status == model::JobStatus::dead) return true;
  if (alloc.server_terminal() || !scheduler::counts_as_failed(alloc)) return true;
  // allocations of old batch versions are never rescheduled
  if (job->is_batch() && scheduler::is_older(alloc, *job)) return true;
  const model::ReschedulePolicy* const policy = scheduler::reschedule_policy(alloc);
  if (policy == nullptr || (!policy->unlimited && policy->attempts <= 0) || !alloc.next_allocation.empty()) return true;
  if (policy->unlimited || !alloc.reschedule_tracker || alloc.reschedule_tracker->events.empty()) return false;
  return until.unix_ns - alloc.reschedule_tracker->events.back().reschedule_time > policy->interval.count();
}

/// Whether a terminal allocation still affects scheduling, or its identities are still in use.
bool is_needed(const state::State& state, const model::Allocation& alloc, const model::Job* job) {
  if (scheduler::identifies_claim(state, alloc)) return true;
  if (job == nullptr || job->stop) return false;
  if (state::may_run_elsewhere(state, alloc)) return true;
  // The allocation is the only record that its work is done. Keep it until the job is collected or updated.
  if (job->runs_to_completion() && !scheduler::is_older(alloc, *job)) return true;
  // A system job has no count, so only this allocation shows that its rolling restart must stay halted.
  if (job->is_system() && alloc.desired_transition.has_restart_turn() && !alloc.server_terminal() &&
      alloc.next_allocation.empty() && !scheduler::is_older(alloc, *job))
    return true;
  // Only a failed successor shows why its predecessor still runs.
  const auto kept = alloc.handover && !alloc.server_terminal() ? state.alloc(alloc.handover->from) : nullptr;
  if (kept != nullptr && !kept->terminal() && alloc.next_allocation.empty() && !scheduler::is_older(alloc, *job))
    return true;
  const auto deployment = state.deployment(alloc.deployment_id);
  return deployment != nullptr && deployment->active();
}

/// Whether the allocation prevents garbage collection of its node, because the scheduler has not handled the allocation
/// yet or must never replace it. Other allocations with status `unknown` become lost when their node is collected.
bool holds_its_node(const model::Allocation& alloc) {
  if (alloc.terminal()) return false;
  if (alloc.client_status != model::ClientStatus::unknown || alloc.job == nullptr) return true;
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  return !alloc.job->is_system() && group != nullptr && !scheduler::replaces_the_away(*group);
}

/// Whether the job is its parent's last success or failure, which is kept for its logs. A kept sysbatch job could run
/// on new nodes, and a kept idempotency token would prevent dispatches.
bool is_remembered_run(const state::State& state, const model::Job& job) {
  if (job.parent_id.empty() || job.stop || !job.is_batch() || !job.dispatch_idempotency_token.empty()) return false;
  const auto history = state.row<state::RunHistories>(state::job_key(job.namespace_, job.parent_id));
  const auto is_it = [&](const auto& run) { return run && run->launch_index == job.create_index; };
  return history != nullptr && (is_it(history->last_success) || is_it(history->last_failure));
}

class Collector {
 public:
  Collector(const state::State& state, WallTime now, const GarbageConfig& config)
      : state_(state), now_(now), config_(config), awaited_(awaited_jobs(state)) {}

  state::DeleteEvals run() {
    const auto look_at_job = [&](const state::Ref<model::Job>& job) {
      look_at(*job);
      return has_room();
    };
    state_.hot_jobs("*", "", look_at_job);
    state_.cold_jobs_unchanged_since(state::Aging::whole_job, before(now_, config_.jobs), look_at_job);
    state_.hot_evals([&](const state::Ref<model::Evaluation>& eval) {
      look_at(*eval);
      return has_room();
    });
    look_at_cold_evals(state::Aging::batch_evals, config_.batch_evals);
    look_at_cold_evals(state::Aging::other_evals, config_.evals);
    state::for_each_prefixed(state_.shortlists().ended_allocs(), "", [&](const state::Ref<model::Allocation>& alloc) {
      look_at(*alloc);
      return has_room();
    });
    state_.deployments("", [&](const state::Ref<model::Deployment>& deployment) {
      look_at(*deployment);
      return has_room();
    });
    state_.nodes("", [&](const state::Ref<model::Node>& node) {
      look_at(*node);
      return has_room();
    });
    return std::move(out_);
  }

 private:
  bool has_room() const { return size_of(out_) < max_garbage_an_entry; }
  bool is_awaited(const model::Job& job) const { return !awaited_.empty() && awaited_.contains(state::Jobs::key(job)); }

  /// Collects a job together with all its dependent objects, or not at all.
  void look_at(const model::Job& job) {
    const WallTime until = before(now_, config_.jobs);
    if (job.status != model::JobStatus::dead || !(job.stop || job.runs_to_completion()) ||
        job.submit_time > until.unix_ns)
      return;
    if (config_.jobs != at_once.jobs && is_remembered_run(state_, job)) return;
    bool all = true;
    state_.job_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& version) {
      all = !version->version_tag;
      return all;
    });
    if (!all || is_awaited(job)) return;
    std::vector<std::string> evals, allocs;
    state_.evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
      all = eval->terminal() && eval->modify_time <= until.unix_ns;
      evals.push_back(eval->id);
      return all;
    });
    if (!all) return;
    state_.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
      all = is_old(*alloc, &job, until);
      allocs.push_back(alloc->id);
      return all;
    });
    if (!all) return;
    out_.jobs.push_back({job.namespace_, job.id});
    // The field is set only where it has an effect, because it prevents a downgrade.
    state_.rows<state::HostVolumeClaims>(state::pair_key(state::Jobs::key(job), ""), [&](const auto& claim) {
      out_.keeps_claims = out_.keeps_claims || state::outlives_collection(*claim, job);
      return !out_.keeps_claims;
    });
    taken_.insert(evals.begin(), evals.end());
    taken_.insert(allocs.begin(), allocs.end());
    out_.eval_ids.insert(out_.eval_ids.end(), evals.begin(), evals.end());
    out_.alloc_ids.insert(out_.alloc_ids.end(), allocs.begin(), allocs.end());
  }

  void look_at_cold_evals(state::Aging kind, Duration threshold) {
    state_.cold_jobs_unchanged_since(kind, before(now_, threshold), [&](const state::Ref<model::Job>& job) {
      state_.evals_of_job(job->namespace_, job->id, [&](const state::Ref<model::Evaluation>& eval) {
        if ((model::job_type(eval->type) == model::JobType::batch) == (kind == state::Aging::batch_evals))
          look_at(*eval);
        return has_room();
      });
      return has_room();
    });
  }

  WallTime evals_until(std::string_view job_type) const {
    return before(now_, model::job_type(job_type) == model::JobType::batch ? config_.batch_evals : config_.evals);
  }

  /// Whether the allocation has the last crash of its group, which is kept for its logs.
  bool is_remembered_crash(const model::Allocation& alloc) {
    const auto crash = model::last_crash(alloc);
    if (!crash || *crash < before(now_, crash_retention) || state_.node(alloc.node_id) == nullptr) return false;
    const auto [of_job, is_new] = last_crashes_.try_emplace(state::job_key(alloc.namespace_, alloc.job_id));
    auto& by_group = of_job->second;
    if (is_new)
      state_.allocs_of_job(alloc.namespace_, alloc.job_id, [&](const state::Ref<model::Allocation>& other) {
        if (const auto time = model::last_crash(*other))
          by_group[other->task_group] = std::max(by_group[other->task_group], std::pair(*time, other->id));
        return true;
      });
    return by_group[alloc.task_group].second == alloc.id;
  }

  /// Adds the allocation to the deletion list and returns true if it can be garbage collected.
  bool take(const model::Allocation& alloc, const model::Job* job, WallTime until) {
    if (!is_old(alloc, job, until) || is_needed(state_, alloc, job)) return false;
    if (job != nullptr && config_.evals != at_once.evals && is_remembered_crash(alloc)) return false;
    // A run keeps its result when it is stopped afterwards.
    if (job != nullptr && job->stop && job->runs_to_completion() && is_awaited(*job)) return false;
    out_.alloc_ids.push_back(alloc.id);
    return true;
  }

  /// Collects an old terminal evaluation and its allocations. The evaluation is kept if any of its allocations must be
  /// kept.
  void look_at(const model::Evaluation& eval) {
    const WallTime until = evals_until(eval.type);
    if (!eval.terminal() || eval.modify_time > until.unix_ns || taken_.contains(eval.id)) return;
    const auto job = state_.job(eval.namespace_, eval.job_id);
    bool all = true;
    state_.allocs_of_eval(eval.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (!take(*alloc, job.get(), until)) all = false;
      // A job with a live allocation is hot, so the shortlist tells whether any other could be taken.
      return alloc->terminal() || state_.shortlists().has_ended_allocs(eval.id);
    });
    if (all) out_.eval_ids.push_back(eval.id);
  }

  /// Handles only allocations whose evaluation is gone, for example because an operator deleted it.
  void look_at(const model::Allocation& alloc) {
    if (!alloc.client_terminal() || state_.eval(alloc.eval_id) != nullptr || taken_.contains(alloc.id)) return;
    take(alloc, state_.job(alloc.namespace_, alloc.job_id).get(),
         evals_until(alloc.job != nullptr ? std::string_view(alloc.job->type) : std::string_view()));
  }

  void look_at(const model::Deployment& deployment) {
    const WallTime until = before(now_, config_.deployments);
    if (deployment.active() || deployment.modify_time > until.unix_ns) return;
    // Keep the verdict on the job's current version. Without it, the scheduler could roll out that version again.
    const auto job = state_.job(deployment.namespace_, deployment.job_id);
    if (job != nullptr && job->version == deployment.job_version && job->create_index == deployment.job_create_index &&
        (deployment.status == model::DeploymentStatus::failed ||
         (deployment.status == model::DeploymentStatus::successful && job->status != model::JobStatus::dead)))
      return;
    bool used = false;
    state_.allocs_of_job(deployment.namespace_, deployment.job_id, [&](const state::Ref<model::Allocation>& alloc) {
      used = alloc->deployment_id == deployment.id && !alloc->terminal();
      return !used;
    });
    if (!used) out_.deployment_ids.push_back(deployment.id);
  }

  void look_at(const model::Node& node) {
    const WallTime until = before(now_, config_.nodes);
    if (node.status != model::NodeStatus::down || node.status_updated_at > until.unix_ns / 1'000'000'000) return;
    bool used = false;
    state_.live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
      used = holds_its_node(*alloc);
      return !used;
    });
    if (!used) out_.node_ids.push_back(node.id);
  }

  const state::State& state_;
  WallTime now_;
  const GarbageConfig& config_;
  std::set<std::string> awaited_;
  std::set<std::string> taken_;  // evaluations and allocations collected with their job
  std::map<std::string, std::map<std::string, std::pair<WallTime, std::string>>> last_crashes_;  // by job and group
  state::DeleteEvals out_;
};

}  // namespace

std::size_t size_of(const state::DeleteEvals& garbage) {
  return garbage.eval_ids.size() + garbage.alloc_ids.size() + garbage.deployment_ids.size() + garbage.jobs.size() +
         garbage.node_ids.size();
}

state::DeleteEvals garbage_of(const state::State& state, WallTime now, const GarbageConfig& config) {
  state::DeleteEvals out = Collector(state, now, config).run();
  out.time = now;
  if (!out.alloc_ids.empty()) out.chosen_at_index = state.index();
  // Below that level the index protects no evaluation, and could only prevent a downgrade.
  if (!out.eval_ids.empty() && state.level().level >= level_of_kept_evals) out.chosen_at_index = state.index();
  return out;
}

state::DeleteRows ended_tokens(const state::State& state, WallTime now, Duration tokens, bool all) {
  state::DeleteRows out{.rows = {}, .time = now};
  state.rows<state::AclTokens>("", [&](const auto& token) {
    if ((all || !token->global) && token->expiration_time.is_set() && token->is_expired(now + -tokens))
      out.rows.push_back({state::AclTokenRecord{token}});
    return out.rows.size() < max_garbage_an_entry;
  });
  state.rows<state::OneTimeTokens>("", [&](const auto& token) {
    if (token->expires_at.unix_ns <= now.unix_ns) out.rows.push_back({state::OneTimeTokenRecord{token}});
    return out.rows.size() < max_garbage_an_entry;
  });
  return out;
}

}  // namespace core::server
