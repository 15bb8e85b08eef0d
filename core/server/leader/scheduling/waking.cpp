// The part of Scheduling that keeps blocked evaluations, and wakes them when capacity appears.
#include <algorithm>

#include "core/server/leader/job_rows.hpp"
#include "core/server/leader/scheduling/scheduling.hpp"
#include "core/server/leader/touched_job.hpp"

namespace core::server {
namespace {

// A node's devices change in number and health while its class stays, so an evaluation's verdict on that class may be
// outdated. No evaluation has a verdict on the empty class, which therefore wakes all.
std::string class_to_wake(const model::Node& node) {
  return node.node_resources.devices.empty() ? node.computed_class : "";
}

// Which version a repair gets, and whom an update may replace, depend on the job's own allocations and deployment.
bool has_versions(const model::Job* job) { return job != nullptr && job->is_service() && job->version > 0; }

bool has_missed_own_change(const state::State& state, const model::Evaluation& eval) {
  if (!has_versions(state.job(eval.namespace_, eval.job_id).get())) return false;
  const auto deployment = state.latest_deployment(eval.namespace_, eval.job_id);
  if (deployment != nullptr && deployment->modify_index > eval.snapshot_index) return true;
  // An update stops waiting for a delayed instance without room once the job has a blocked evaluation
  // (scheduler::Absences). The run that created this one could not see it.
  const bool is_new_to_update =
      deployment != nullptr && deployment->active() && eval.create_index > eval.snapshot_index;
  return std::ranges::any_of(
      allocs_of(state, state::job_key(eval.namespace_, eval.job_id)), [&](const model::Allocation* alloc) {
        return alloc->modify_index > eval.snapshot_index ||
               (is_new_to_update && !alloc->server_terminal() && !alloc->followup_eval_id.empty());
      });
}

// A plan marks a pending allocation on a disconnected node as unknown if no replacement fits. Only the next run applies
// the `disconnect` block to it, and sets its timeout.
bool has_missed_disconnect(const state::State& state, const model::Evaluation& eval) {
  const auto totals = state.job_summary(eval.namespace_, eval.job_id);
  if (totals == nullptr ||
      std::ranges::all_of(totals->summary, [](const auto& one) { return one.second.unknown == 0; }))
    return false;
  return std::ranges::any_of(
      allocs_of(state, state::job_key(eval.namespace_, eval.job_id)), [&](const model::Allocation* alloc) {
        const auto node = alloc->modify_index > eval.snapshot_index ? state.node(alloc->node_id) : nullptr;
        return node != nullptr && node->status == model::NodeStatus::disconnected &&
               alloc->client_status == model::ClientStatus::unknown && alloc->followup_eval_id.empty();
      });
}

}  // namespace

BlockedEvals::Blocked Scheduling::block(const state::Ref<model::Evaluation>& eval) {
  auto earlier = backlog_.remove(state::job_key(eval->namespace_, eval->job_id));
  BlockedEvals::Blocked out;
  if (!backlog_.add(leader_.state(), eval))
    out = blocked_.block(eval);
  else if (earlier == nullptr)
    earlier = blocked_.untrack(eval->namespace_, eval->job_id);
  if (earlier != nullptr && earlier->id != eval->id) out.duplicate = earlier;
  if (!out.run_now && eval->triggered_by != model::EvalTrigger::max_plan_attempts &&
      (has_missed_own_change(leader_.state(), *eval) || has_missed_disconnect(leader_.state(), *eval)))
    out.run_now = blocked_.untrack(eval->namespace_, eval->job_id);
  return out;
}

state::Ref<model::Evaluation> Scheduling::untrack(const std::string& namespace_, const std::string& job_id) {
  const auto in_line = backlog_.remove(state::job_key(namespace_, job_id));
  return in_line != nullptr ? in_line : blocked_.untrack(namespace_, job_id);
}

std::optional<EvalBroker::Delivery> Scheduling::dequeue(Now now) {
  run_again(now, backlog_.wake(leader_.state(), [&](const std::string& id) { return broker_.is_under_way(id); }));
  if (const auto deferred = backlog_.take_deferred(leader_.state())) broker_.enqueue(now, *deferred);
  // A woken job stands for its whole line, which goes before lower priorities.
  const auto goes_first = [&](const auto& run) {
    const model::Evaluation& eval = run.second.delivery.eval;
    return backlog_.is_woken(eval.id) && broker_.is_next_below(now, eval.priority);
  };
  if (std::ranges::any_of(runs_, goes_first)) return std::nullopt;
  return broker_.dequeue(now, leader_.config().schedulers);
}

// The previous leader woke evaluations only in its memory, so a new one runs all that are blocked once more.
void Scheduling::look_again_at_blocked(Now now) {
  leader_.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->ready()) backlog_.capacity_changed(leader_.state(), node->id);
    return true;
  });
  run_again(now, blocked_.unblock("", leader_.state().index()));
}

void Scheduling::look_again_at_job(Now now, const std::string& namespace_, const std::string& job_id) {
  if (const auto waiting = untrack(namespace_, job_id)) run_again(now, {waiting});
}

void Scheduling::job_rows_changed(Now now, const state::Touched& row) {
  if (blocked_.size() == 0) return;
  visit_touched_jobs(leader_.state(), row, [&](std::string_view key) {
    if (const auto job = leader_.state().row<state::Jobs>(key); has_versions(job.get()))
      look_again_at_job(now, job->namespace_, job->id);
  });
}

void Scheduling::capacity_changed(Now now, const std::string& node_id) {
  const auto node = leader_.state().node(node_id);
  if (!node || !node->ready()) return;
  backlog_.capacity_changed(leader_.state(), node_id);
  run_again(now, blocked_.unblock(node->computed_class, leader_.state().index()));
}

// A node that closes matters too, whatever its class: a job may have kept an allocation on a draining node only to
// wait for room there, or it was the last with Consul.
void Scheduling::node_changed(Now now, const std::string& node_id) {
  const auto node = leader_.state().node(node_id);
  if (node != nullptr && node->status == model::NodeStatus::initializing) return;
  const bool is_open = node != nullptr && node->ready();
  if (is_open) backlog_.capacity_changed(leader_.state(), node_id);
  run_again(now, blocked_.unblock(is_open ? class_to_wake(*node) : "", leader_.state().index()));
}

// Those that are still blocked: the state cancels some by itself, when a later one of their job was dealt with.
void Scheduling::run_again(Now now, const std::vector<state::Ref<model::Evaluation>>& woken) {
  for (const state::Ref<model::Evaluation>& eval : woken)
    if (const auto stored = leader_.state().eval(eval->id);
        stored != nullptr && stored->status == model::EvalStatus::blocked)
      broker_.enqueue(now, *stored);
}

}  // namespace core::server
