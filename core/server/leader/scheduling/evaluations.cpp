#include "core/server/leader/scheduling/evaluations.hpp"

#include <optional>
#include <set>
#include <utility>

#include "core/describe/compare.hpp"
#include "core/scheduler/batch_work.hpp"
#include "core/scheduler/in_service.hpp"
#include "core/scheduler/late_update.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/state/gates.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

/// Whether a client reports that it killed batch work which the state still wants, as happens after a restore.
bool is_killed_work(const model::Allocation& stored, const model::Allocation& update) {
  if (stored.terminal() || update.client_status != model::ClientStatus::complete || !stored.job->is_batch())
    return false;
  const model::TaskGroup* const group = stored.job->find_group(stored.task_group);
  return group != nullptr && scheduler::was_killed(update, *group);
}

/// Whether the report may end the wait of a node that has missed the deployment of a system job.
bool may_free_late_update(const state::State& state, const model::Allocation& stored, const model::Allocation& update,
                          const model::Job& job) {
  if (!job.is_system() || job.version == 0) return false;
  if (scheduler::is_available(stored) && stored.unhealthy_checks.empty() &&
      stored.health().value_or(stored.deployment_id.empty()))
    return false;
  if (update.client_status == model::ClientStatus::pending) return false;
  const auto deployment = state.latest_deployment(job.namespace_, job.id);
  if (deployment ? deployment->status != model::DeploymentStatus::successful : !job.stable) return false;
  bool waits = false;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    waits = !alloc->terminal() && scheduler::is_older(*alloc, job);
    return !waits;
  });
  return waits;
}

/// Why a client's report calls for an evaluation of the job, which is null when it has been purged.
std::optional<model::EvalTrigger> trigger_of(const state::State& state, const model::Allocation& stored,
                                             const model::Allocation& update, const model::Job* job) {
  const bool is_failure = scheduler::counts_as_failed(stored, update);
  const bool failed = is_failure && update.followup_eval_id.empty();
  if (job == nullptr || job->stop) {
    if (!update.client_terminal()) return std::nullopt;
    return failed ? model::EvalTrigger::alloc_failure : model::EvalTrigger::job_deregister;
  }
  // System and sysbatch jobs are not rescheduled: the same node would fail again at once.
  if (failed && !job->is_per_node()) return model::EvalTrigger::alloc_failure;
  // Its client has stopped it, for example in a state that a restore has undone.
  if (update.client_status == model::ClientStatus::complete && !is_failure &&
      scheduler::is_to_keep_running(*job, stored.task_group))
    return model::EvalTrigger::alloc_failure;
  // Only servers find an allocation lost. Its client repeats that after a restore has undone it.
  if (update.client_status == model::ClientStatus::lost && !stored.terminal()) return model::EvalTrigger::node_update;
  if (stored.client_status == model::ClientStatus::unknown && update.client_status != model::ClientStatus::unknown)
    return model::EvalTrigger::reconnect;
  if (is_killed_work(stored, update)) return model::EvalTrigger::alloc_failure;
  if (!stored.health().has_value() && (update.health().has_value() || failed) &&
      scheduler::is_late_update(state, stored))
    return model::EvalTrigger::rolling_update;
  if (may_free_late_update(state, stored, update, *job)) return model::EvalTrigger::rolling_update;
  return std::nullopt;
}

}  // namespace

bool has_due_evaluation(const state::State& state, const model::Job& job) {
  bool found = false;
  state.evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
    found = eval->status == model::EvalStatus::pending && !eval->wait_until.is_set() && !state::is_gated(state, *eval);
    return !found;
  });
  return found;
}

state::Ref<model::Evaluation> last_failures(const state::State& state, const model::Evaluation& blocked) {
  if (!blocked.failed_tg_allocs.empty()) return state.eval(blocked.id);
  const auto cause =
      blocked.triggered_by == model::EvalTrigger::queued_allocs ? state.eval(blocked.previous_eval) : nullptr;
  return cause != nullptr && !cause->failed_tg_allocs.empty() ? cause : nullptr;
}

bool holds_resources(const state::State& state, std::string_view namespace_, std::string_view job_id) {
  bool found = false;
  state.allocs_of_job(namespace_, job_id, [&](const state::Ref<model::Allocation>& alloc) {
    found = !alloc->client_terminal();
    return !found;
  });
  return found;
}

// The totals spare most jobs the search.
bool has_stand_ins(const state::State& state, const model::Job* job) {
  if (job == nullptr || !job->is_service() || job->stop || job->version == 0) return false;
  const auto is_above_count = [&](const std::string& name, std::int64_t number) {
    return job->find_group(name) != nullptr && number > job->find_group(name)->count;
  };
  bool found = false;
  const auto totals = state.job_summary(job->namespace_, job->id);
  if (totals != nullptr && std::ranges::any_of(totals->summary, [&](const auto& one) {
        return is_above_count(one.first,
                              one.second.running + one.second.starting + one.second.queued + one.second.unknown);
      }))
    state.allocs_of_job(job->namespace_, job->id, [&](const state::Ref<model::Allocation>& alloc) {
      found = !alloc->terminal() && is_above_count(alloc->task_group, alloc->index() + 1);
      return !found;
    });
  return found;
}

bool follows_nodes(const model::Job& job) {
  if (!job.is_per_node() || job.stop || job.is_periodic() || job.is_parameterized()) return false;
  return job.is_system() || job.status != model::JobStatus::dead;
}

model::Evaluation evaluation_of(const model::Job& job, model::EvalTrigger trigger, Now now, Rng& rng) {
  model::Evaluation eval;
  eval.id = rng.uuid();
  eval.namespace_ = job.namespace_;
  eval.priority = job.priority;
  eval.type = job.type;
  eval.triggered_by = trigger;
  eval.job_id = job.id;
  eval.job_modify_index = job.job_modify_index;
  eval.status = model::EvalStatus::pending;
  eval.create_time = now.wall.unix_ns;
  eval.modify_time = now.wall.unix_ns;
  return eval;
}

std::vector<model::Evaluation> evaluations_of_node(const state::State& state, const model::Node& node,
                                                   model::EvalTrigger trigger, Now now, Rng& rng) {
  std::vector<model::Evaluation> out;
  std::set<std::pair<std::string, std::string>> seen;
  const auto add = [&](const model::Job& job) {
    if (!seen.emplace(job.namespace_, job.id).second) return;
    out.push_back(evaluation_of(job, trigger, now, rng));
    out.back().node_id = node.id;
    out.back().node_modify_index = node.modify_index;
  };
  state.live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    // Also for one that is stopping, which may have to be marked lost.
    const auto current = state.job(alloc->namespace_, alloc->job_id);
    if (current)
      add(*current);
    else if (alloc->job)
      add(*alloc->job);
    return true;
  });
  state::for_each_listed(state.shortlists().per_node_jobs(), [&](const state::Ref<model::Job>& job) {
    if (follows_nodes(*job)) add(*job);
  });
  return out;
}

std::vector<model::Evaluation> evaluations_of_updates(const state::State& state,
                                                      const std::vector<model::Allocation>& updates, Now now,
                                                      Rng& rng) {
  std::vector<model::Evaluation> out;
  std::set<std::pair<std::string, std::string>> seen, searched;
  for (const model::Allocation& update : updates) {
    const auto alloc = state.alloc(update.id);
    if (!alloc || alloc->terminal()) continue;
    const auto job = state.job(alloc->namespace_, alloc->job_id);
    auto trigger = trigger_of(state, *alloc, update, job.get());
    if (!trigger && job != nullptr && job->is_service() && job->version > 0 &&
        ((job->find_group(alloc->task_group) != nullptr &&
          alloc->index() >= job->find_group(alloc->task_group)->count) ||
         (searched.emplace(job->namespace_, job->id).second && has_stand_ins(state, job.get()))))
      trigger = model::EvalTrigger::node_update;
    const model::Job* const of = job ? job.get() : alloc->job.get();
    if (trigger && of != nullptr && seen.emplace(of->namespace_, of->id).second)
      out.push_back(evaluation_of(*of, *trigger, now, rng));
  }
  return out;
}

std::vector<model::Evaluation> evaluations_of_rebalance(const state::State& state,
                                                        const state::UpdateRebalance& command, Now now, Rng& rng) {
  using model::MoveStatus;
  const auto rebalance = state.row<state::Rebalances>(state::Rebalances::latest);
  std::set<std::string> jobs;
  for (const state::MoveChange& change : command.moves) {
    const model::RebalanceMove& move = rebalance->moves.at(change.move);
    if (change.status == MoveStatus::moving ||
        (move.status == MoveStatus::moving && change.status != MoveStatus::complete))
      jobs.insert(state::job_key(move.namespace_, move.job_id));
  }
  if (command.status != model::RebalanceStatus::running)
    for (const model::RebalanceMove& move : rebalance->moves)
      if (move.status == MoveStatus::moving) jobs.insert(state::job_key(move.namespace_, move.job_id));
  std::vector<model::Evaluation> evals;
  for (const std::string& key : jobs)
    if (const auto job = state.row<state::Jobs>(key); job != nullptr && job->is_service())
      evals.push_back(evaluation_of(*job, model::EvalTrigger::alloc_stop, now, rng));
  return evals;
}

bool needs_evaluation(const model::Node& before, const model::Node& after) {
  return before.datacenter != after.datacenter || before.name != after.name || before.node_class != after.node_class ||
         before.node_pool != after.node_pool || before.attributes != after.attributes || before.meta != after.meta ||
         before.node_max_allocs != after.node_max_allocs || before.impairment.empty() != after.impairment.empty() ||
         !describe::equal(before.drivers, after.drivers) || !describe::equal(before.host_volumes, after.host_volumes) ||
         !describe::equal(before.node_resources, after.node_resources) ||
         !describe::equal(before.csi_node_plugins, after.csi_node_plugins);
}

}  // namespace core::server
