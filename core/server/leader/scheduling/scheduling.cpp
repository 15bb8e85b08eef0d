#include "core/server/leader/scheduling/scheduling.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/log_lines.hpp"
#include "core/model/broken_plan.hpp"
#include "core/model/node_events.hpp"
#include "core/scheduler/applier.hpp"
#include "core/scheduler/plan_checks.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/server/leader/scheduling/brief_plans.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/scheduling/planning.hpp"
#include "core/server/requests/dry_run.hpp"
#include "core/state/gates.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

constexpr std::size_t cancel_batch = 728;  // evaluations in one log entry
constexpr std::size_t max_plan_queue = 4096;
constexpr std::size_t max_placements_an_entry = 4096;  // a few megabytes
constexpr Duration follow_up_wait = 1min;
constexpr Duration follow_up_spread = 5min;
constexpr Duration unblock_failed_interval = 60s;
constexpr Duration first_conflict_wait = 2s;
constexpr const char* superseded = "canceled after more recent eval was processed";

// Whether the blocked evaluation is new, and the first that rejected plans have caused. Such conflicts usually pass
// with the competing evaluations, whereas repeated ones may come from a node that rejects every plan.
bool is_first_conflict(const state::State& state, const model::Evaluation& eval) {
  if (eval.triggered_by != model::EvalTrigger::max_plan_attempts || eval.modify_index != eval.create_index)
    return false;
  const auto previous = state.eval(eval.previous_eval);
  return previous != nullptr && previous->triggered_by != model::EvalTrigger::max_plan_attempts;
}

// Whether a volume may be usable now on any node: it is new or free, or a controller is back.
bool may_free_volumes(const state::State& state, const state::Command& command) {
  if (const auto* change = base::get_if<state::ChangeCsiClaim>(&command))
    return change->claim.state == model::CsiClaimState::released;
  if (const auto* put = base::get_if<state::PutHostVolume>(&command)) return !put->volume.changing;
  if (const auto* registered = base::get_if<state::RegisterNode>(&command))
    return !registered->node.csi_controller_plugins.empty();
  if (const auto* status = base::get_if<state::UpdateNodeStatus>(&command)) {
    const auto node = state.node(status->node_id);
    return node != nullptr && !node->csi_controller_plugins.empty();
  }
  return base::holds_alternative<state::PutCsiVolume>(command) ||
         base::holds_alternative<state::DeleteHostVolume>(command) ||
         base::holds_alternative<state::DeleteHostVolumeClaim>(command);
}

const model::Evaluation* evaluation_of_job_change(const state::Command& command) {
  if (const auto* job = base::get_if<state::RegisterJob>(&command)) return job->eval ? &*job->eval : nullptr;
  const auto* const stop = base::get_if<state::DeregisterJob>(&command);
  return stop != nullptr && stop->eval ? &*stop->eval : nullptr;
}

bool is_of_waiting_update(const state::State& state, const model::Evaluation& eval) {
  const auto gate = state.row<state::JobGates>(state::job_key(eval.namespace_, eval.job_id));
  return gate != nullptr && gate->update != nullptr && gate->eval_id == eval.id;
}

}  // namespace

void Scheduling::begin(Now now, Effects& effects) {
  if (const auto& wanted = leader_.config().scheduler;
      wanted && leader_.state().scheduler_config().modify_index == 0 && leader_.knows(level_of_deployments))
    leader_.propose(now, state::SetSchedulerConfig{*wanted, 0, now.wall}, {}, effects);
  std::vector<state::Ref<model::Evaluation>> restored;
  state::for_each_listed(leader_.state().shortlists().live_evals(),
                         [&](const state::Ref<model::Evaluation>& eval) { restored.push_back(eval); });
  for (const state::Ref<model::Evaluation>& eval : restored) take(now, eval, effects);
  look_again_at_blocked(now);
  unblock_failed_at_ = std::min(unblock_failed_at_, now.instant + unblock_failed_interval);
}

void Scheduling::wake(Now now, Effects& effects) {
  failed(now, broker_.wake(now), effects);
  results_.wake(now, effects);
  apply_next_plan(now, effects);
  if (unblock_failed_at_ <= now.instant) {
    unblock_failed_at_ = now.instant + unblock_failed_interval;
    run_again(now, blocked_.unblock_failed());
  }
  schedule(now, effects);
}

Instant Scheduling::deadline() const {
  return can_apply_plan() ? last_now_.instant
                          : std::min({broker_.deadline(last_now_), results_.deadline(), unblock_failed_at_});
}

void Scheduling::add_metrics(std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::gauge_of("nomad.plan.queue_depth", static_cast<double>(plan_queue_.size())));
  add_broker_metrics(broker_, out);
  BlockedEvals all;
  for (const auto& [job, eval] : blocked_.by_job()) all.block(eval);
  for (const auto& eval : backlog_.evals()) all.block(eval);
  add_blocked_metrics(all, leader_.state(), out);
  times_.add_metrics(out);
}

void Scheduling::look_again_after(Now now, const state::Command& command) {
  if (may_free_volumes(leader_.state(), command)) look_again_at_blocked(now);
  // With preemption, a job may fit a node that lacks free capacity. And a node that registers with other properties
  // may have left a class that a job waits for.
  const auto* const set = base::get_if<state::SetSchedulerConfig>(&command);
  const auto* const registered = base::get_if<state::RegisterNode>(&command);
  if (set != nullptr || (registered != nullptr && registered->node.status == model::NodeStatus::ready))
    run_again(now, blocked_.unblock("", leader_.state().index()));
  if (set != nullptr && set->config.preemption_config.batch_scheduler_enabled)
    for (const auto& eval : backlog_.evals()) look_again_at_job(now, eval->namespace_, eval->job_id);
}

void Scheduling::applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) {
  if (!result.error.empty()) return;
  look_again_after(now, command);
  // While an update waits, the running version still needs its blocked evaluation.
  if (const auto* const eval = evaluation_of_job_change(command); eval && !is_of_waiting_update(leader_.state(), *eval))
    if (auto waiting = untrack(eval->namespace_, eval->job_id))
      cancel(now, {*waiting}, "canceled because the job was changed", effects);
  // A plan rewrites its own evaluation, which is still running.
  const auto* const plan = base::get_if<state::ApplyPlanResult>(&command);
  for (const state::Touched& row : result.touched) {
    if (row.table == state::Table::nodes) node_changed(now, row.key);
    if (row.table == state::Table::allocs || row.table == state::Table::deployments) job_rows_changed(now, row);
    if (row.table != state::Table::evals || row.key.contains('\0') || (plan != nullptr && row.key == plan->eval_id))
      continue;
    if (const auto stored = leader_.state().eval(row.key)) take(now, stored, effects);
  }
  if (plan != nullptr) {
    for (const model::AllocStop& stop : plan->stops) capacity_changed(now, stop.node_id);
  } else if (const auto* const reports = base::get_if<state::UpdateAllocsFromClient>(&command)) {
    for (const model::Allocation& alloc : reports->allocs) {
      const auto stored = leader_.state().alloc(alloc.id);
      if (stored == nullptr || !stored->client_terminal()) continue;
      capacity_changed(now, stored->node_id);
      look_again_at_job(now, stored->namespace_, stored->job_id);  // its node may be closed, but it counted for its job
    }
  }
}

// An evaluation came into the state, or was there when this server began to lead.
void Scheduling::take(Now now, const state::Ref<model::Evaluation>& eval, Effects& effects) {
  if (eval->status == model::EvalStatus::pending) return enqueue(now, *eval);
  if (eval->status == model::EvalStatus::canceled) return broker_.drop_delayed(eval->id);
  if (eval->status != model::EvalStatus::blocked) return;
  if (is_first_conflict(leader_.state(), *eval))
    unblock_failed_at_ = std::min(unblock_failed_at_, now.instant + first_conflict_wait);
  // A woken evaluation that has yet to run will see a later state than this one saw, so it replaces this one.
  const BlockedEvals::Blocked blocked =
      broker_.has_woken_other_than(*eval) ? BlockedEvals::Blocked{nullptr, eval} : block(eval);
  if (blocked.run_now) broker_.enqueue(now, *blocked.run_now);
  if (blocked.duplicate)
    cancel(now, {*blocked.duplicate},
           fmt::format("existing blocked evaluation exists for job \"{}\"", blocked.duplicate->job_id), effects);
}

// System jobs go first on a node that becomes available or whose client has ended their allocation, because other jobs
// could fill it and they can use no other.
void Scheduling::enqueue(Now now, const model::Evaluation& eval) {
  if (state::is_gated(leader_.state(), eval)) return;
  broker_.enqueue(now, eval);
  if ((model::job_type(eval.type) != model::JobType::system &&
       model::job_type(eval.type) != model::JobType::sysbatch) ||
      !leader_.config().schedulers.take(eval.type))
    return;
  const auto node = leader_.state().node(eval.node_id);
  if ((node != nullptr && node->ready()) || eval.triggered_by == model::EvalTrigger::alloc_failure)
    broker_.give_precedence(now, eval.id);
}

void Scheduling::schedule(Now now, Effects& effects) {
  last_now_ = now;
  for (const std::uint64_t run : std::exchange(held_runs_, {}))
    if (runs_.contains(run)) compute_plan(now, run, effects);
  if (leader_.state().scheduler_config().pause_eval_broker) return;
  while (runs_.size() < leader_.config().schedulers.count + held_runs_.size() && !results_.is_full()) {
    auto delivery = dequeue(now);
    if (!delivery) return;
    // An operator may have deleted it.
    if (leader_.state().eval(delivery->eval.id) == nullptr || backlog_.defer(leader_.state(), delivery->eval)) {
      cancel(now, broker_.ack(now, delivery->eval.id, delivery->token), superseded, effects);
      continue;
    }
    const std::uint64_t run = ++last_run_;
    Run& started = runs_[run];
    started.attempt.emplace(delivery->eval);
    started.delivery = std::move(*delivery);
    compute_plan(now, run, effects);
  }
}

void Scheduling::compute_plan(Now now, std::uint64_t run, Effects& effects) {
  const scheduler::Attempt& attempt = *runs_.at(run).attempt;
  if (broker_.holds_back(now, attempt.eval())) return held_runs_.push_back(run);
  // The plan of an overdue run may still commit. Planning without it would place the same allocations again.
  if (applying_plan_ == std::pair{attempt.eval().namespace_, attempt.eval().job_id}) return held_runs_.push_back(run);
  const world::ComputeToken token = leader_.next_computation();
  const scheduler::Config config =
      scheduler_config_for(leader_.state(), attempt.eval(), leader_.knows(level_of_deployments));
  scheduler::NodeView nodes;
  if (!idle_views_.empty()) {
    nodes = std::move(idle_views_.back());
    idle_views_.pop_back();
  }
  auto work = std::make_shared<Planning>(leader_.state(), attempt.eval(), leader_.rng().fork(), now.wall, config,
                                         std::move(nodes));
  effects.world.push_back(world::Compute{token, "schedule " + attempt.eval().type, work, world::Pool::agent,
                                         is_brief_to_plan(leader_.state(), attempt.eval())});
  computing_.emplace(token, std::pair{run, std::move(work)});
}

bool Scheduling::computed(Now now, world::ComputeToken token, Effects& effects) {
  const auto found = computing_.find(token);
  if (found == computing_.end()) return false;
  const std::uint64_t run = found->second.first;
  auto& planning = static_cast<Planning&>(*found->second.second);
  scheduler::Scheduled scheduled = planning.take();
  if (idle_views_.size() == max_idle_views) idle_views_.erase(idle_views_.begin());
  idle_views_.push_back(planning.take_nodes());
  computing_.erase(found);
  if (const auto at = runs_.find(run); at != runs_.end())
    take_step(now, run, at->second.attempt->planned(std::move(scheduled)), effects);
  return true;
}

// A run whose time is over has a successor, which would place the same once more.
bool Scheduling::is_overdue(std::uint64_t run) {
  if (broker_.is_out(runs_.at(run).delivery)) return false;
  runs_.erase(run);
  return true;
}

void Scheduling::take_step(Now now, std::uint64_t run, scheduler::Step step, Effects& effects) {
  if (is_overdue(run)) return;
  Run& work = runs_.at(run);
  if (auto* submit = base::get_if<scheduler::Submit>(&step)) {
    if (plan_queue_.size() >= max_plan_queue) return abandon(now, run, effects);
    // Follow-ups are stored before the plan that names them; the log keeps the order.
    if (!submit->first.empty())
      leader_.propose(now, state::UpdateEvals{std::move(submit->first), now.wall}, {}, effects);
    if (!runs_.contains(run)) return;
    work.plan = std::move(submit->plan);
    work.submitted = now.instant;
    plan_queue_.emplace(-work.plan.priority, ++plan_order_, run);
    return apply_next_plan(now, effects);
  }
  // This server applies before it answers, so its state is new enough to plan again. That is left to schedule(),
  // because the broker may not have the evaluations of the latest entries yet.
  if (base::holds_alternative<scheduler::Replan>(step)) return held_runs_.push_back(run);
  finish(now, run, std::move(base::get<scheduler::Finish>(step).evals), effects);
}

void Scheduling::give_up(Now now, const std::string& node_id, Effects& effects) {
  const auto node = leader_.state().node(node_id);
  if (node == nullptr || node->scheduling_eligibility == model::Eligibility::ineligible) return;
  log(effects, world::LogLevel::warn, "nomad", "too many plan rejections for a node: marking it ineligible",
      {{"node_id", node_id}});
  model::NodeEvent event{model::node_event::too_many_rejections, "Scheduler", {}, now.wall, 0};
  leader_.propose(now,
                  state::UpdateNodeEligibility{node_id, model::Eligibility::ineligible, std::move(event), {}, now.wall},
                  {}, effects);
}

// A mark that is proposed but not applied comes before the plan in the log, so the roster must see it.
bool Scheduling::can_apply_plan() const {
  if (applying_plan_ || plan_queue_.empty()) return false;
  const auto next = runs_.find(std::get<2>(*plan_queue_.begin()));
  return next == runs_.end() || !scheduler::takes_instances(leader_.state(), next->second.plan) ||
         !leader_.is_taking_instances();
}

// One plan at a time is checked against the state with all earlier ones applied.
void Scheduling::apply_next_plan(Now now, Effects& effects) {
  while (can_apply_plan()) {
    const std::uint64_t run = std::get<2>(*plan_queue_.begin());
    plan_queue_.erase(plan_queue_.begin());
    const auto found = runs_.find(run);
    if (found == runs_.end() || is_overdue(run)) continue;
    const model::Plan plan = std::move(found->second.plan);
    std::vector<scheduler::Rejection> rejections;
    model::PlanResult result = scheduler::evaluate_plan(leader_.state(), plan, &rejections);
    leader_.count("nomad.plan.node_rejected", rejections.size());
    for (const scheduler::Rejection& one : rejections) {
      log(effects, world::LogLevel::info, "nomad", log_line::plan_rejected,
          {{"node_id", one.node_id},
           {"reason", one.reason},
           {"eval_id", plan.eval_id},
           {"namespace", plan.job ? plan.job->namespace_ : ""}});
      if (rejections_.add(now.instant, one.node_id)) give_up(now, one.node_id, effects);
    }
    const bool refused = result.refresh_index != 0 && (plan.all_at_once || result.rejected_nodes.empty());
    if (const std::string broken = scheduler::broken_invariant(leader_.state(), result); !broken.empty()) {
      log(effects, world::LogLevel::error, "nomad", log_line::plan_broken,
          {{"eval_id", plan.eval_id}, {"error", broken}});
      finish(now, run, with_retry(now, found->second.delivery.eval, model::broken_plan.with(broken)), effects);
      continue;
    }
    // One log entry holds so many; the scheduler looks again for the rest.
    if (result.placements.size() > max_placements_an_entry && !plan.all_at_once) {
      scheduler::limit_placements(result, max_placements_an_entry);
      result.refresh_index = leader_.state().index();
    }
    const bool deploys =
        plan.deployment != nullptr || !plan.deployment_changes.empty() || !plan.deployment_sizes.empty();
    if (result.stops.empty() && result.placements.empty() && (!deploys || refused)) {
      plan_done(now, run, result, effects);
      continue;
    }
    applying_plan_.emplace(found->second.delivery.eval.namespace_, found->second.delivery.eval.job_id);
    state::ApplyPlanResult command{plan.eval_id, plan.job, result.stops, result.placements, {}, now.wall};
    command.preemption_evals = evaluations_of_preempted(now, result.placements);
    command.claims_by_instance = scheduler::claims_by_instance(plan.job.get(), result.placements);
    command.deployment = plan.deployment;
    command.deployment_changes = plan.deployment_changes;
    command.deployment_sizes = plan.deployment_sizes;
    const auto done = std::make_shared<model::PlanResult>(std::move(result));
    const auto then = [this, run, now, done](Now at, const Outcome& outcome, Effects& out) {
      if (!outcome.is_applied()) {
        abandon(at, run, out);
        applying_plan_.reset();
        return apply_next_plan(at, out);
      }
      times_.plan_applied(at.instant - now.instant);
      done->alloc_index = outcome.index;
      plan_done(at, run, *done, out);
    };
    leader_.propose(now, std::move(command),
                    {.then = then, .takes_instances = scheduler::takes_instances(leader_.state(), plan)}, effects);
  }
}

// Jobs that made room for these: what they lost has to run elsewhere.
std::vector<model::Evaluation> Scheduling::evaluations_of_preempted(Now now,
                                                                    const std::vector<model::Allocation>& placements) {
  std::vector<model::Evaluation> out;
  std::set<std::pair<std::string, std::string>> jobs;
  for (const model::Allocation& placement : placements)
    for (const std::string& id : placement.preempted_allocations) {
      const auto alloc = leader_.state().alloc(id);
      if (alloc == nullptr || !jobs.emplace(alloc->namespace_, alloc->job_id).second) continue;
      const auto job = leader_.state().job(alloc->namespace_, alloc->job_id);
      if (job != nullptr && !job->stop)
        out.push_back(evaluation_of(*job, model::EvalTrigger::preemption, now, leader_.rng()));
    }
  return out;
}

void Scheduling::plan_done(Now now, std::uint64_t run, const model::PlanResult& result, Effects& effects) {
  applying_plan_.reset();
  if (const auto found = runs_.find(run); found != runs_.end()) {
    times_.plan_answered(now.instant - found->second.submitted);
    take_step(now, run, found->second.attempt->answered(result, leader_.rng(), now.wall), effects);
  }
  apply_next_plan(now, effects);
}

void Scheduling::finish(Now now, std::uint64_t run, std::vector<model::Evaluation> result, Effects& effects) {
  auto ended = runs_.extract(run);
  if (result.back().status == model::EvalStatus::complete) backlog_.placed(result.back().id);
  auto then = [this, delivery = std::move(ended.mapped().delivery)](Now at, const Outcome& outcome, Effects& out) {
    if (!outcome.is_applied()) return nack(at, delivery, out);
    times_.acknowledged(at.instant, delivery);
    cancel(at, broker_.ack(at, delivery.eval.id, delivery.token), superseded, out);
  };
  results_.store(now, std::move(result), std::move(then), effects);
}

void Scheduling::abandon(Now now, std::uint64_t run, Effects& effects) {
  if (const auto ended = runs_.extract(run)) nack(now, ended.mapped().delivery, effects);
}

void Scheduling::nack(Now now, const EvalBroker::Delivery& delivery, Effects& effects) {
  if (broker_.nack(now, delivery.eval.id, delivery.token)) failed(now, {delivery.eval}, effects);
}

std::vector<model::Evaluation> Scheduling::with_retry(Now now, model::Evaluation eval, std::string why) {
  eval.queued_allocations.clear();
  model::Evaluation next = eval;
  next.id = leader_.rng().uuid();
  next.status = model::EvalStatus::pending;
  next.status_description.clear();
  next.triggered_by = model::EvalTrigger::failed_follow_up;
  next.previous_eval = eval.id;
  next.wait_until = now.wall + follow_up_wait + leader_.rng().between(Duration{}, follow_up_spread);
  next.create_time = next.modify_time = now.wall.unix_ns;
  next.create_index = next.modify_index = 0;
  eval.status = model::EvalStatus::failed;
  eval.status_description = std::move(why);
  eval.next_eval = next.id;
  return {std::move(eval), std::move(next)};
}

void Scheduling::failed(Now now, const std::vector<model::Evaluation>& evals, Effects& effects) {
  for (const model::Evaluation& eval : evals) {
    std::erase_if(runs_, [&](const auto& run) { return run.second.delivery.eval.id == eval.id; });
    log(effects, world::LogLevel::warn, "nomad", "eval reached delivery limit, marking as failed", {{"eval", eval.id}});
    auto result = with_retry(now, eval, "evaluation reached delivery limit (3)");
    const auto then = [this, eval = result.front()](Now at, const Outcome& outcome, Effects&) {
      if (!outcome.is_applied()) broker_.enqueue(at, eval);
    };
    leader_.propose(now, state::UpdateEvals{std::move(result), now.wall}, {.then = then}, effects);
  }
}

void Scheduling::cancel(Now now, std::vector<model::Evaluation> evals, const std::string& why, Effects& effects) {
  std::erase_if(evals, [&](const model::Evaluation& eval) { return leader_.state().eval(eval.id) == nullptr; });
  while (!evals.empty()) {
    state::UpdateEvals command;
    command.time = now.wall;
    while (!evals.empty() && command.evals.size() < cancel_batch) {
      model::Evaluation eval = std::move(evals.back());
      evals.pop_back();
      eval.status = model::EvalStatus::canceled;
      eval.status_description = why;
      eval.queued_allocations.clear();  // the job's summary would take these old numbers
      command.evals.push_back(std::move(eval));
    }
    leader_.propose(now, std::move(command), {}, effects);
  }
}

}  // namespace core::server
