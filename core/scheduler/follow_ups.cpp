#include "core/scheduler/follow_ups.hpp"

#include <algorithm>
#include <tuple>

namespace core::scheduler {
namespace {

using model::EvalTrigger;

// Allocations that are due within this window share one evaluation, which runs at the latest of their times.
constexpr Duration shared_within = std::chrono::seconds(1);
constexpr std::size_t max_canceled_at_once = 4096;  // cancellations per log entry

EvalTrigger trigger_of(const Later& later) {
  return later.reason == Later::Reason::silent ? EvalTrigger::max_disconnect_timeout : EvalTrigger::alloc_failure;
}

}  // namespace

FollowUps::FollowUps(const state::State& snapshot, const model::Evaluation& eval, Scheduled& out)
    : snapshot_(snapshot), eval_(eval), out_(out) {
  for (std::size_t i = 0; i < out.plan.stops.size(); ++i) stop_of_.emplace(out.plan.stops[i].alloc_id, i);
}

void FollowUps::arrange(std::vector<Later> later, const model::Job& job, Rng& rng) {
  std::ranges::sort(later, [](const Later& a, const Later& b) {
    return std::tie(a.reason, a.at.unix_ns, a.alloc->id) < std::tie(b.reason, b.at.unix_ns, b.alloc->id);
  });
  for (const Later& one : later) {
    if (one.reason != Later::Reason::stopped && is_stopped(*one.alloc)) continue;
    if (has_follow_up(one))
      needed_.insert(one.alloc->followup_eval_id);
    else
      note(one, evaluation_for(one, job, rng));
  }
}

// Whether the allocation already has a suitable pending follow-up evaluation. An evaluation that runs too early is
// sufficient, because it will create another follow-up.
bool FollowUps::has_follow_up(const Later& later) const {
  const model::Allocation& alloc = *later.alloc;
  if (later.reason == Later::Reason::silent && alloc.client_status != model::ClientStatus::unknown) return false;
  if (alloc.followup_eval_id.empty() || alloc.followup_eval_id == eval_.id) return false;
  const auto eval = snapshot_.eval(alloc.followup_eval_id);
  return eval != nullptr && eval->status == model::EvalStatus::pending && eval->triggered_by == trigger_of(later) &&
         eval->wait_until <= later.at + shared_within;
}

const std::string& FollowUps::evaluation_for(const Later& later, const model::Job& job, Rng& rng) {
  std::vector<model::Evaluation>& evals = out_.follow_ups;
  if (!evals.empty() && evals.back().triggered_by == trigger_of(later) && later.at >= first_of_last_ &&
      later.at - first_of_last_ <= shared_within) {
    evals.back().wait_until = std::max(evals.back().wait_until, later.at);
    return evals.back().id;
  }
  first_of_last_ = later.at;
  model::Evaluation& eval = add_evaluation(trigger_of(later), job, rng);
  eval.status_description = later.reason == Later::Reason::silent ? "created for delayed disconnect timeout"
                                                                  : "created for delayed rescheduling";
  eval.wait_until = later.at;
  return eval.id;
}

model::Evaluation& FollowUps::add_evaluation(EvalTrigger trigger, const model::Job& job, Rng& rng) {
  model::Evaluation& eval = out_.follow_ups.emplace_back();
  eval.id = rng.uuid();
  eval.namespace_ = eval_.namespace_;
  eval.priority = eval_.priority;
  eval.type = job.type;
  eval.triggered_by = trigger;
  eval.job_id = job.id;
  eval.job_modify_index = job.job_modify_index;
  eval.previous_eval = eval_.id;
  eval.create_time = out_.eval.modify_time;
  eval.modify_time = out_.eval.modify_time;
  return eval;
}

void FollowUps::revisit_vacated(const std::vector<Missing>& missing, const model::Job& job, Rng& rng) {
  std::set<std::string_view> replaced;
  for (const model::Allocation& placed : out_.plan.placements) replaced.insert(placed.previous_allocation);
  const auto is_vacated = [&](const Missing& one) {
    return one.previous != nullptr && !one.canary && !one.previous->server_terminal() && is_stopped(*one.previous) &&
           !replaced.contains(one.previous->id);
  };
  if (std::ranges::any_of(missing, is_vacated)) add_evaluation(EvalTrigger::queued_allocs, job, rng);
}

void FollowUps::note(const Later& later, const std::string& eval_id) {
  const model::Allocation& alloc = *later.alloc;
  if (later.reason == Later::Reason::stopped) {
    // The plan applier rejects updates to a stopped allocation, so record the evaluation ID in a stop.
    if (const auto stop = stop_of_.find(alloc.id); stop != stop_of_.end())
      out_.plan.stops[stop->second].followup_eval_id = eval_id;
    else
      out_.plan.stops.push_back(
          {alloc.id, alloc.node_id, alloc.desired_description, model::ClientStatus::pending, eval_id});
    return;
  }
  model::Allocation& noted = out_.plan.placements.emplace_back(alloc);
  noted.followup_eval_id = eval_id;
  if (later.reason != Later::Reason::silent) return;
  // A plan can change the client status only to `lost` or `unknown`, so `running` means no change. Setting `unknown`
  // again could overwrite a newer report from the client.
  const bool is_unknown = alloc.client_status == model::ClientStatus::unknown;
  noted.client_status = is_unknown ? model::ClientStatus::running : model::ClientStatus::unknown;
}

void FollowUps::cancel_unneeded() {
  snapshot_.evals_of_job(eval_.namespace_, eval_.job_id, [&](const state::Ref<model::Evaluation>& eval) {
    if (eval->status != model::EvalStatus::pending || !eval->wait_until.is_set()) return true;
    const bool is_follow_up =
        eval->triggered_by == EvalTrigger::alloc_failure || eval->triggered_by == EvalTrigger::max_disconnect_timeout;
    if (!is_follow_up || eval->id == eval_.id || needed_.contains(eval->id)) return true;
    model::Evaluation& canceled = out_.canceled.emplace_back(*eval);
    canceled.status = model::EvalStatus::canceled;
    canceled.status_description = "canceled because no allocation waits for it";
    return out_.canceled.size() < max_canceled_at_once;
  });
}

}  // namespace core::scheduler
