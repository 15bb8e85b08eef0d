#include "core/api/plans/forecast.hpp"

#include <algorithm>
#include <utility>

#include "core/model/serving.hpp"
#include "core/scheduler/sticky_volumes.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/requests/dry_run.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/gates.hpp"

namespace core::api {
namespace {

constexpr int max_scale_in_steps = 20;

model::Allocation reported_healthy(model::Allocation alloc, WallTime now) {
  alloc.client_status = model::ClientStatus::running;
  alloc.unhealthy_checks = {};
  alloc.tasks_stopping = false;
  if (const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group))
    for (const model::Task& task : group->tasks)
      alloc.task_states[task.name] = {.state = model::TaskRunState::running, .started_at = now, .prefetched = true};
  alloc.deployment_status = model::AllocDeploymentStatus{.healthy = true, .timestamp = now};
  return alloc;
}

}  // namespace

std::string Forecast::apply(const state::Command& command) {
  call_.budget.spend(1000);
  return state_.apply(state_.log_index() + 1, command).error;
}

void Forecast::mark_for_migration(const std::vector<state::Ref<model::Allocation>>& allocs) {
  state::UpdateDesiredTransition command;
  command.time = call_.now.wall;
  for (const auto& alloc : allocs) command.transitions[alloc->id].migrate = true;
  if (call_.budget.spend(500 * allocs.size(), 1024 * allocs.size())) apply(command);
}

// The scheduler cannot be interrupted, so its worst case is charged in advance: each group visits every node, and each
// allocation that is missing, outdated or marked is placed.
bool Forecast::spend_on_evaluation(const model::Job& job) {
  std::map<std::string_view, std::uint64_t> settled;  // by group
  state_.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->terminal() && alloc->job->version == job.version && !alloc->is_migrating())
      ++settled[alloc->task_group];
    return call_.budget.spend(100);
  });
  const std::uint64_t nodes = job.stop ? 0 : state_.node_count();
  const bool on_all_nodes = job.is_per_node();
  return std::ranges::all_of(job.task_groups, [&](const model::TaskGroup& group) {
    const auto count = on_all_nodes ? nodes : static_cast<std::uint64_t>(std::max(group.count.value_or(1), 0));
    std::uint64_t rules = 1 + job.constraints.size() + group.constraints.size();
    for (const model::Task& task : group.tasks) rules += task.constraints.size();
    const std::uint64_t parts = (count - std::min(count, settled[group.name])) * (1 + group.tasks.size());
    return call_.budget.spend(2000 + 20 * nodes * rules + 2000 * parts, 4096 * parts);
  });
}

scheduler::Scheduled Forecast::evaluate(const model::Job& job, Updates updates) {
  if (!spend_on_evaluation(job)) return {};
  model::Evaluation eval = server::evaluation_of(job, model::EvalTrigger::job_register, call_.now, call_.rng);
  // A dry run ignores awaited nodes, but it would ignore a gate too.
  eval.annotate_plan =
      assumes_arrivals_ && state::awaited_alloc_of(state_, job) != nullptr && !state::is_gated(state_, job);
  const bool deployments = updates == Updates::paced && call_.view.knows_deployments();
  const Rng own = call_.rng.fork();
  return scheduler::plan(state_, eval, own, call_.now.wall, server::scheduler_config_for(state_, eval, deployments),
                         nodes_);
}

Forecast::Failures Forecast::schedule(const model::Job& job, Updates updates) {
  scheduler::Scheduled scheduled = evaluate(job, updates);
  commit(scheduled);
  // The next evaluation stops the old allocations of handovers.
  if (std::ranges::any_of(scheduled.plan.placements, [](const auto& one) { return one.handover.has_value(); })) {
    scheduled = evaluate(job, updates);
    commit(scheduled);
  }
  for (int step = 0; step < max_scale_in_steps && updates == Updates::at_once && exceeds_count(job); ++step) {
    let_instances_serve(job);
    scheduled = evaluate(job, updates);
    commit(scheduled);
    if (scheduled.plan.empty()) break;
  }
  return std::move(scheduled.eval.failed_tg_allocs);
}

bool Forecast::exceeds_count(const model::Job& job) const {
  if (!job.is_service()) return false;
  std::map<std::string_view, std::int32_t> live;  // by group
  state_.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->terminal()) ++live[alloc->task_group];
    return spend_on_row(call_.budget);
  });
  return std::ranges::any_of(job.task_groups,
                             [&](const model::TaskGroup& group) { return live[group.name] > group.count.value_or(1); });
}

void Forecast::let_instances_serve(const model::Job& job) {
  state::UpdateAllocsFromClient reports;
  reports.time = call_.now.wall;
  state_.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    const model::Serving serving = model::serving_of(*alloc, state_.node(alloc->node_id).get());
    if (serving == model::Serving::stopped || serving == model::Serving::node_unreachable ||
        (serving == model::Serving::serving && alloc->health().has_value()))
      return spend_on_row(call_.budget);
    reports.allocs.push_back(reported_healthy(*alloc, call_.now.wall));
    return call_.budget.spend(500, 1024);
  });
  if (!reports.allocs.empty()) apply(std::move(reports));
}

void Forecast::commit(const scheduler::Scheduled& scheduled) {
  const model::Plan& plan = scheduled.plan;
  if (plan.empty()) return;
  for (const model::Allocation& placed : plan.placements)
    for (const std::string& id : placed.preempted_allocations)
      if (auto victim = state_.alloc(id); victim != nullptr && !victim->server_terminal())
        preempted_.push_back(std::move(victim));
  apply(state::UpdateEvals{{scheduled.eval}, call_.now.wall});
  const std::string error = apply(
      state::ApplyPlanResult{.eval_id = plan.eval_id,
                             .job = plan.job,
                             .stops = plan.stops,
                             .placements = plan.placements,
                             .preemption_evals = {},
                             .time = call_.now.wall,
                             .deployment = plan.deployment,
                             .deployment_changes = plan.deployment_changes,
                             .deployment_sizes = plan.deployment_sizes,
                             .claims_by_instance = scheduler::claims_by_instance(plan.job.get(), plan.placements)});
  if (error.empty()) report_from_clients(plan);
}

void Forecast::report_from_clients(const model::Plan& plan) {
  state::UpdateAllocsFromClient reports;
  reports.time = call_.now.wall;
  for (const model::Allocation& placed : plan.placements)
    if (const auto alloc = state_.alloc(placed.id); alloc != nullptr && placed.create_index == 0)
      reports.allocs.push_back(reported_healthy(*alloc, call_.now.wall));
  for (const model::AllocStop& stop : plan.stops)
    if (const auto alloc = state_.alloc(stop.alloc_id); alloc != nullptr && !alloc->client_terminal())
      reports.allocs.emplace_back(*alloc).client_status = model::ClientStatus::complete;
  apply(std::move(reports));
}

state::Ref<model::Allocation> Forecast::replacement_of(const std::string& alloc_id) const {
  auto alloc = state_.alloc(alloc_id);
  while (alloc != nullptr && spend_on_row(call_.budget)) {
    alloc = state_.alloc(alloc->next_allocation);
    if (alloc != nullptr && !alloc->terminal()) return alloc;
  }
  return nullptr;
}

}  // namespace core::api
