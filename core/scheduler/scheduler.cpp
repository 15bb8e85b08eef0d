#include "core/scheduler/scheduler.hpp"

#include <fmt/format.h>

#include "core/scheduler/claims.hpp"
#include "core/scheduler/follow_ups.hpp"
#include "core/scheduler/pass.hpp"
#include "core/scheduler/reconcile.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"

namespace core::scheduler {
namespace {

constexpr std::string_view waits_for_capacity = "created to place remaining allocations";
constexpr std::string_view waits_for_conflicts = "created due to placement conflicts";

// A job that waits for a node replaces nothing, but its instances on dead machines must leave the service catalog. They
// may return, as when no replacement fits.
void note_dead_machines(const state::State& snapshot, const state::Ref<model::Job>& job, model::Plan& plan) {
  snapshot.allocs_of_job(job->namespace_, job->id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->terminal() || !is_node_gone(snapshot, *alloc)) return true;
    plan.job = job;
    if (snapshot.node(alloc->node_id) == nullptr)
      plan.stops.push_back({alloc->id, alloc->node_id, std::string(lost_with_node), model::ClientStatus::lost, ""});
    else if (alloc->client_status != model::ClientStatus::unknown)
      plan.placements.emplace_back(*alloc).client_status = model::ClientStatus::unknown;
    return true;
  });
}

}  // namespace

model::Evaluation blocked_eval(const model::Evaluation& eval, std::string id, bool placement_conflicts) {
  model::Evaluation blocked;
  blocked.id = std::move(id);
  blocked.namespace_ = eval.namespace_;
  blocked.priority = eval.priority;
  blocked.type = eval.type;
  blocked.triggered_by =
      placement_conflicts ? model::EvalTrigger::max_plan_attempts : model::EvalTrigger::queued_allocs;
  blocked.job_id = eval.job_id;
  blocked.job_modify_index = eval.job_modify_index;
  blocked.status = model::EvalStatus::blocked;
  blocked.status_description = placement_conflicts ? waits_for_conflicts : waits_for_capacity;
  blocked.previous_eval = eval.id;
  blocked.snapshot_index = eval.snapshot_index;
  blocked.create_time = eval.modify_time;
  blocked.modify_time = eval.modify_time;
  return blocked;
}

Scheduled plan(const state::State& snapshot, const model::Evaluation& eval, Rng rng, WallTime now,
               const Config& config) {
  NodeView nodes;
  return plan(snapshot, eval, rng, now, config, nodes);
}

Scheduled plan(const state::State& snapshot, const model::Evaluation& eval, Rng rng, WallTime now, const Config& config,
               NodeView& nodes) {
  Scheduled out = nothing_yet(snapshot, eval);
  out.eval.modify_time = now.unix_ns;
  if (model::job_type(eval.type) == model::JobType::unknown) {
    out.eval.status = model::EvalStatus::failed;
    out.eval.status_description = fmt::format("unknown scheduler type \"{}\"", eval.type);
    return out;
  }
  state::Ref<model::Job> job = snapshot.job(eval.namespace_, eval.job_id);
  // Only its children run. The evaluation is of a job with the same ID that has been purged.
  if (job != nullptr && (job->is_periodic() || job->is_parameterized()) && !eval.annotate_plan) job = nullptr;
  // Whatever a waiting job still runs is left from before it was stopped or purged.
  if (job != nullptr && !eval.annotate_plan && state::is_gated(snapshot, *job)) job = nullptr;
  if (job == nullptr || job->stop) {
    // Nothing is to run: no node has to be looked at.
    const Reconciled wanted = stop_job(snapshot, eval);
    out.plan.job = job;
    out.plan.annotations = wanted.updates;
    for (const Stop& stop : wanted.stops)
      out.plan.stops.push_back(
          {stop.alloc->id, stop.alloc->node_id, std::string(stop.description), stop.client_status, ""});
    out.plan.deployment_changes = wanted.rollout.changes;
    FollowUps(snapshot, eval, out).cancel_unneeded();
    return out;
  }
  if (state::is_held(snapshot, *job)) return out;
  // The node's arrival or removal creates the next evaluation. A dry run shows what will happen then.
  if (const auto awaited = eval.annotate_plan ? nullptr : state::awaited_alloc_of(snapshot, *job)) {
    out.eval.status_description = fmt::format("waiting for node \"{}\" to move to this cluster", awaited->node_name);
    note_dead_machines(snapshot, job, out.plan);
    return out;
  }
  nodes.update(snapshot);
  Pass pass(snapshot, nodes, eval, *job, rng, now, config);
  pass.out().plan.job = job;
  pass.out().eval.modify_time = now.unix_ns;
  if (job->is_per_node())
    plan_system(pass, snapshot, eval, *job, now, config.deployments);
  else
    plan_generic(pass, snapshot, eval, *job, rng, now, config.deployments);
  return pass.finish();
}

}  // namespace core::scheduler
