#include "core/server/leader/scheduling/missed_evaluations.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/server/leader/scheduling/evaluations.hpp"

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

}  // namespace

// The previous leader may have collected a node and lost leadership before proposing the evaluations.
void MissedEvaluations::begin(Now now, Effects& effects) {
  std::vector<state::Ref<model::Allocation>> unknown;
  leader_.state().hot_allocs([&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->client_status == model::ClientStatus::unknown || alloc->server_terminal()) unknown.push_back(alloc);
    return true;
  });
  evaluate_orphans(now, unknown, effects);
}

void MissedEvaluations::applied(Now now, const state::Command& command, const state::Applied& result,
                                Effects& effects) {
  if (!result.error.empty()) return;
  if (const model::Job* const job = job_registered_by(command)) {
    if (follows_nodes(*job)) last_registration_ = now.wall;
  } else if (const auto* node = base::get_if<state::RegisterNode>(&command)) {
    node_changed(now, node->node.id, node->evals, node->time, false, effects);
  } else if (const auto* status = base::get_if<state::UpdateNodeStatus>(&command)) {
    node_changed(now, status->node_id, status->evals, status->time, false, effects);
  } else if (const auto* eligibility = base::get_if<state::UpdateNodeEligibility>(&command)) {
    const bool closes = eligibility->eligibility == model::Eligibility::ineligible;
    node_changed(now, eligibility->node_id, eligibility->evals, eligibility->time, closes, effects);
  } else if (const auto* drain = base::get_if<state::DrainNode>(&command)) {
    node_changed(now, drain->node_id, drain->evals, drain->time, drain->drain.has_value(), effects);
  } else if (const auto* garbage = base::get_if<state::DeleteEvals>(&command)) {
    std::vector<state::Ref<model::Allocation>> left;
    for (const std::string& id : garbage->node_ids)
      leader_.state().live_allocs_of_node(id, [&](const state::Ref<model::Allocation>& alloc) {
        left.push_back(alloc);
        return true;
      });
    evaluate_orphans(now, left, effects);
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
  state.hot_jobs("*", "", [&](const state::Ref<model::Job>& job) {
    if (follows_nodes(*job) && !covered.contains({job->namespace_, job->id}) &&
        (overtaken || waits_for_room(state, *job))) {
      command.evals.push_back(evaluation_of(*job, model::EvalTrigger::node_update, now, leader_.rng()));
      command.evals.back().node_id = node_id;
    }
    return true;
  });
  if (!command.evals.empty()) leader_.propose(now, std::move(command), {}, effects);
}

void MissedEvaluations::evaluate_orphans(Now now, const std::vector<state::Ref<model::Allocation>>& allocs,
                                         Effects& effects) {
  const state::State& state = leader_.state();
  std::set<std::pair<std::string_view, std::string_view>> seen;
  state::UpdateEvals command{{}, now.wall};
  for (const auto& alloc : allocs) {
    if (alloc->client_terminal() || state.node(alloc->node_id) != nullptr) continue;
    const auto current = state.job(alloc->namespace_, alloc->job_id);
    const auto& job = current != nullptr ? current : alloc->job;
    if (job == nullptr || !seen.emplace(alloc->namespace_, alloc->job_id).second) continue;
    command.evals.push_back(evaluation_of(*job, model::EvalTrigger::node_update, now, leader_.rng()));
    command.evals.back().node_id = alloc->node_id;
  }
  if (!command.evals.empty()) leader_.propose(now, std::move(command), {}, effects);
}

}  // namespace core::server
