#include "core/server/leader/rolling_restarts.hpp"

#include <algorithm>
#include <map>

#include "core/server/leader/job_rows.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::server {
namespace {

bool takes_part_in_roll(const model::Allocation& alloc) {
  return !alloc.terminal() && (alloc.desired_transition.restart_turn != nullptr || restart_limit_of(alloc) > 0);
}

Decision turns_changed(Now now, Leader& leader, const model::Job& job,
                       const std::map<std::string, model::RestartTurn>& changes) {
  const state::State& state = leader.state();
  state::UpdateDesiredTransition command{{}, {}, now.wall, state.index()};
  bool ends_a_turn = false;
  Decision out{.takes_instances = true};
  for (const auto& [id, turn] : changes) {
    command.transitions[id].restart_turn = std::make_shared<const model::RestartTurn>(turn);
    ends_a_turn = ends_a_turn || (turn.tasks.empty() && state.alloc(id)->desired_transition.has_restart_turn());
    if (!turn.halted.empty())
      out.notes = {{world::LogLevel::warn,
                    "nomad.rolling_restart",
                    "rolling restart halted",
                    {{"namespace", job.namespace_}, {"job_id", job.id}, {"reason", turn.halted}}}};
  }
  // An update counts an allocation with a turn as out of service, and may be waiting for it.
  if (const auto deployment = state.latest_deployment(job.namespace_, job.id);
      (ends_a_turn && deployment && deployment->active()) || has_stand_ins(state, &job))
    command.evals.push_back(evaluation_of(job, model::EvalTrigger::deployment_watcher, now, leader.rng()));
  out.commands.emplace_back(std::move(command));
  return out;
}

}  // namespace

void RollingRestarts::all_keys(VisitKey visit) {
  jobs_in_transition(state(), nullptr, [](const auto& alloc) { return takes_part_in_roll(alloc); }, visit);
}

void RollingRestarts::keys_of(const state::Touched& row, VisitKey visit) {
  jobs_in_transition(state(), &row, [](const auto& alloc) { return takes_part_in_roll(alloc); }, visit);
  followed_jobs_of(row, visit);
}

// The allocations of a purged job or a removed group are still followed, because it may return before they stop.
Decision RollingRestarts::decide(Now now, const std::string& key, Memory& memory) {
  std::map<std::string_view, RestartTurns::Allocs> groups;
  for (const model::Allocation* const alloc : allocs_of(state(), key)) groups[alloc->task_group].push_back(alloc);
  std::erase_if(groups, [](const auto& group) {
    return std::ranges::none_of(group.second, [](const auto* alloc) { return takes_part_in_roll(*alloc); });
  });
  auto& turns = memory.as<std::map<std::string, RestartTurns>>();
  std::erase_if(turns, [&](const auto& group) { return !groups.contains(group.first); });
  const auto job = state().row<state::Jobs>(key);
  Decision out{.waits = !groups.empty()};
  if (job == nullptr || job->stop) return out;

  std::map<std::string, model::RestartTurn> changes;
  for (const auto& [name, allocs] : groups) {
    const model::TaskGroup* const group = job->find_group(name);
    if (group == nullptr) continue;
    RestartTurns::Decision of_group = turns[group->name].decide(now, state(), *job, *group, allocs);
    changes.merge(of_group.changes);
    out.again = std::min(out.again, of_group.look_again_at);
  }
  return changes.empty() ? out : turns_changed(now, leader(), *job, changes);
}

}  // namespace core::server
