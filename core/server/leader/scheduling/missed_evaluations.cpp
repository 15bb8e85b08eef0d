#include "core/server/leader/scheduling/missed_evaluations.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

bool waits_for_room(const state::State& state, const model::Job& job) {
  const auto summary = state.job_summary(job.namespace_, job.id);
  return summary != nullptr &&
         std::ranges::any_of(summary->summary, [](const auto& group) { return group.second.queued > 0; });
}

const model::Job* job_registered_by(const state::Command& command) {
  if (const auto* registration = base::get_if<state::RegisterJob>(&command)) return &registration->job;
  if (const auto* update = base::get_if<state::UpdateDeployment>(&command)) return update->job.get();
  const auto* launch = base::get_if<state::LaunchJob>(&command);
  return launch != nullptr && launch->child ? &*launch->child : nullptr;
}

using Orphans = std::vector<state::Ref<model::Allocation>>;

bool is_unresponsive(const model::Node* node) {
  return node == nullptr || node->status == model::NodeStatus::down || node->status == model::NodeStatus::disconnected;
}

// Whether the allocation's node is gone or unresponsive, and the scheduler has yet to mark it lost or unknown.
bool is_orphan(const state::State& state, const model::Allocation& alloc) {
  if (alloc.client_terminal()) return false;
  const auto node = state.node(alloc.node_id);
  if (node == nullptr) return true;
  return is_unresponsive(node.get()) && alloc.client_status != model::ClientStatus::unknown &&
         (node->status == model::NodeStatus::down || !alloc.server_terminal());
}

// Returns the orphans on these nodes whose jobs have none of the `chosen` evaluations.
Orphans orphans_on(const state::State& state, std::span<const std::string> node_ids,
                   const std::vector<model::Evaluation>& chosen) {
  Orphans out;
  for (const std::string& id : node_ids) {
    if (!is_unresponsive(state.node(id).get())) continue;
    state.live_allocs_of_node(id, [&](const state::Ref<model::Allocation>& alloc) {
      const auto is_of_its_job = [&](const model::Evaluation& eval) {
        return eval.job_id == alloc->job_id && eval.namespace_ == alloc->namespace_;
      };
      if (is_orphan(state, *alloc) && std::ranges::none_of(chosen, is_of_its_job)) out.push_back(alloc);
      return true;
    });
  }
  return out;
}

// The plan was checked while the command that ends its node was in flight.
Orphans orphans_placed_by(const state::State& state, const state::ApplyPlanResult& plan) {
  Orphans out;
  for (const model::Allocation& placement : plan.placements) {
    if (placement.create_index != 0 || !is_unresponsive(state.node(placement.node_id).get())) continue;
    if (auto alloc = state.alloc(placement.id); alloc != nullptr && is_orphan(state, *alloc))
      out.push_back(std::move(alloc));
  }
  return out;
}

}  // namespace

// The previous leader may have lost leadership before it proposed the evaluations.
void MissedEvaluations::begin(Now now, Effects& effects) {
  const state::State& state = leader_.state();
  std::vector<std::string> node_ids;
  for (auto it = state.shortlists().node_uses().begin(); !it.at_end(); ++it) node_ids.push_back(it->key);
  Orphans orphans = orphans_on(state, node_ids, {});
  std::ranges::sort(orphans, {}, &model::Allocation::id);
  evaluate_orphans(now, orphans, effects);
}

void MissedEvaluations::applied(Now now, const state::Command& command, const state::Applied& result,
                                Effects& effects) {
  if (!result.error.empty()) return;
  if (const model::Job* const job = job_registered_by(command)) {
    if (follows_nodes(*job)) last_registration_ = now.wall;
  } else if (const auto* reports = base::get_if<state::UpdateAllocsFromClient>(&command)) {
    // A lower count may have overtaken the reports.
    std::set<std::pair<std::string_view, std::string_view>> seen;
    for (const model::Evaluation& eval : reports->evals) seen.emplace(eval.namespace_, eval.job_id);
    for (const state::ServingChange& change : result.serving)
      if (change.alloc->job->is_service() && seen.emplace(change.alloc->namespace_, change.alloc->job_id).second &&
          has_stand_ins(leader_.state(), leader_.state().job(change.alloc->namespace_, change.alloc->job_id).get()))
        evaluate_orphans(now, {change.alloc}, effects);
  } else if (const auto* node = base::get_if<state::RegisterNode>(&command)) {
    node_changed(now, node->node.id, node->evals, node->time, false, effects);
  } else if (const auto* status = base::get_if<state::UpdateNodeStatus>(&command)) {
    node_changed(now, status->node_id, status->evals, status->time, false, effects);
    evaluate_orphans(now, orphans_on(leader_.state(), {&status->node_id, 1}, status->evals), effects);
  } else if (const auto* purge = base::get_if<state::DeregisterNodes>(&command)) {
    evaluate_orphans(now, orphans_on(leader_.state(), purge->node_ids, purge->evals), effects);
  } else if (const auto* plan = base::get_if<state::ApplyPlanResult>(&command)) {
    evaluate_orphans(now, orphans_placed_by(leader_.state(), *plan), effects);
  } else if (const auto* eligibility = base::get_if<state::UpdateNodeEligibility>(&command)) {
    const bool closes = eligibility->eligibility == model::Eligibility::ineligible;
    node_changed(now, eligibility->node_id, eligibility->evals, eligibility->time, closes, effects);
  } else if (const auto* drain = base::get_if<state::DrainNode>(&command)) {
    node_changed(now, drain->node_id, drain->evals, drain->time, drain->drain.has_value(), effects);
  } else if (const auto* garbage = base::get_if<state::DeleteEvals>(&command)) {
    evaluate_orphans(now, orphans_on(leader_.state(), garbage->node_ids, {}), effects);
  }
}

void MissedEvaluations::node_changed(Now now, const std::string& node_id, const std::vector<model::Evaluation>& chosen,
                                     WallTime chosen_at, bool was_closed, Effects& effects) {
  const state::State& state = leader_.state();
  const auto node = state.node(node_id);
  if (node == nullptr) return;
  const bool overtaken = node->ready() && last_registration_.is_set() && chosen_at <= last_registration_;
  if (!overtaken && !was_closed) return;
  std::set<std::pair<std::string_view, std::string_view>> covered;
  for (const model::Evaluation& eval : chosen) covered.emplace(eval.namespace_, eval.job_id);
  state::UpdateEvals command{{}, now.wall};
  state::for_each_listed(state.shortlists().per_node_jobs(), [&](const state::Ref<model::Job>& job) {
    if (follows_nodes(*job) && !covered.contains({job->namespace_, job->id}) &&
        (overtaken || waits_for_room(state, *job))) {
      command.evals.push_back(evaluation_of(*job, model::EvalTrigger::node_update, now, leader_.rng()));
      command.evals.back().node_id = node_id;
    }
  });
  if (!command.evals.empty()) leader_.propose(now, std::move(command), {}, effects);
}

void MissedEvaluations::evaluate_orphans(Now now, const std::vector<state::Ref<model::Allocation>>& allocs,
                                         Effects& effects) {
  const state::State& state = leader_.state();
  std::set<std::pair<std::string_view, std::string_view>> seen;
  state::UpdateEvals command{{}, now.wall};
  for (const auto& alloc : allocs) {
    const auto current = state.job(alloc->namespace_, alloc->job_id);
    const auto& job = current != nullptr ? current : alloc->job;
    if (job == nullptr || !seen.emplace(alloc->namespace_, alloc->job_id).second) continue;
    command.evals.push_back(evaluation_of(*job, model::EvalTrigger::node_update, now, leader_.rng()));
    command.evals.back().node_id = alloc->node_id;
  }
  if (!command.evals.empty()) leader_.propose(now, std::move(command), {}, effects);
}

}  // namespace core::server
