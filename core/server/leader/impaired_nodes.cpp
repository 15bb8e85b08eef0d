#include "core/server/leader/impaired_nodes.hpp"

#include <algorithm>
#include <set>

#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::server {

std::optional<state::UpdateDesiredTransition> command_to_move_stranded(const state::State& state,
                                                                       const wire::rpc::AllocsUpdate& report, Now now,
                                                                       Rng& rng) {
  state::UpdateDesiredTransition command{{}, {}, now.wall};
  std::set<std::pair<std::string, std::string>> jobs;
  for (const std::string& id : report.stranded) {
    const auto alloc = state.alloc(id);
    if (alloc == nullptr || alloc->node_id != report.node_id || alloc->terminal()) continue;
    const auto job = state.job(alloc->namespace_, alloc->job_id);
    if (job == nullptr || alloc->is_migrating()) continue;
    command.transitions[id].migrate = true;
    if (jobs.emplace(job->namespace_, job->id).second)
      command.evals.push_back(evaluation_of(*job, model::EvalTrigger::alloc_stop, now, rng));
  }
  return command.transitions.empty() ? std::nullopt : std::optional(std::move(command));
}

bool undoes_end(const model::Allocation& stored, const model::Allocation& report) {
  if (stored.client_status != model::ClientStatus::complete && stored.client_status != model::ClientStatus::failed)
    return false;
  const auto is_dead = [](const auto& task) { return task.second.state == model::TaskRunState::dead; };
  const auto end_of = [](const auto& task) { return task.second.finished_at; };
  return !stored.task_states.empty() && std::ranges::all_of(stored.task_states, is_dead) &&
         !std::ranges::equal(stored.task_states, report.task_states, {}, end_of, end_of);
}

}  // namespace core::server
