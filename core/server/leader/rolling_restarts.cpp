#include "core/server/leader/rolling_restarts.hpp"

#include <algorithm>

#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/touched_job.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

constexpr int max_rolls_a_wake = 64;

bool takes_part_in_roll(const model::Allocation* alloc) {
  return !alloc->terminal() && (alloc->desired_transition.restart_turn != nullptr || restart_limit_of(*alloc) > 0);
}

}  // namespace

void RollingRestarts::begin(Now now, Effects&) {
  state::for_each_listed(leader_.state().shortlists().allocs_in_transition(),
                         [&](const state::Ref<model::Allocation>& alloc) { follow(now, *alloc); });
}

void RollingRestarts::applied(Now now, const state::Command& command, const state::Applied& result, Effects&) {
  if (const auto* const update = base::get_if<state::UpdateAllocsFromClient>(&command))
    for (const model::Allocation& reported : update->allocs)
      if (const auto stored = restart_limit_of(reported) > 0 ? leader_.state().alloc(reported.id) : nullptr)
        follow(now, *stored);
  if (rolls_.empty()) return;
  for (const state::Touched& row : result.touched)
    visit_touched_jobs(leader_.state(), row,
                       [&](std::string_view key) { look_by(key, now.instant + gathering_window); });
}

void RollingRestarts::wake(Now now, Effects& effects) {
  for (int looks = 0; looks < max_rolls_a_wake && deadline() <= now.instant; ++looks) {
    const std::string key = std::move(due_.extract(due_.begin()).value().second);
    look(now, key, effects);
  }
}

void RollingRestarts::follow(Now now, const model::Allocation& alloc) {
  if (!takes_part_in_roll(&alloc)) return;
  const auto roll = rolls_.try_emplace(state::job_key(alloc.namespace_, alloc.job_id)).first;
  look_by(roll->first, now.instant + gathering_window);
}

void RollingRestarts::look_by(std::string_view key, Instant at) {
  const auto roll = rolls_.find(key);
  if (roll == rolls_.end() || roll->second.is_proposing || roll->second.look_at <= at) return;
  due_.erase({std::exchange(roll->second.look_at, at), roll->first});
  due_.emplace(at, roll->first);
}

void RollingRestarts::look(Now now, const std::string& key, Effects& effects) {
  const state::State& state = leader_.state();
  Roll& roll = rolls_.at(key);
  roll.look_at = Instant::never();
  // The allocations of a purged job or a removed group are still followed, because it may return before they stop.
  const std::size_t separator = key.find('\0');
  std::map<std::string_view, RestartTurns::Allocs> groups;
  state.allocs_of_job(key.substr(0, separator), key.substr(separator + 1),
                      [&](const state::Ref<model::Allocation>& alloc) {
                        groups[alloc->task_group].push_back(alloc.get());
                        return true;
                      });
  std::erase_if(groups, [](const auto& group) { return std::ranges::none_of(group.second, takes_part_in_roll); });
  std::erase_if(roll.groups, [&](const auto& group) { return !groups.contains(group.first); });
  const auto job = state.row<state::Jobs>(key);
  if (groups.empty()) rolls_.erase(key);
  if (groups.empty() || job == nullptr || job->stop) return;

  RestartTurns::Decision all;
  for (const auto& [name, allocs] : groups) {
    const model::TaskGroup* const group = job->find_group(name);
    if (group == nullptr) continue;
    RestartTurns::Decision decision = roll.groups[group->name].decide(now, state, *job, *group, allocs);
    all.changes.merge(decision.changes);
    all.look_again_at = std::min(all.look_again_at, decision.look_again_at);
  }
  if (all.changes.empty()) return look_by(key, all.look_again_at);
  roll.is_proposing = true;
  propose(now, *job, all.changes, effects);
}

void RollingRestarts::propose(Now now, const model::Job& job, const std::map<std::string, model::RestartTurn>& changes,
                              Effects& effects) {
  const state::State& state = leader_.state();
  state::UpdateDesiredTransition command{{}, {}, now.wall, state.index()};
  bool ends_a_turn = false;
  std::string halted;
  for (const auto& [id, turn] : changes) {
    command.transitions[id].restart_turn = std::make_shared<const model::RestartTurn>(turn);
    ends_a_turn = ends_a_turn || (turn.tasks.empty() && state.alloc(id)->desired_transition.has_restart_turn());
    if (!turn.halted.empty()) halted = turn.halted;
  }
  if (!halted.empty())
    log(effects, world::LogLevel::warn, "nomad.rolling_restart", "rolling restart halted",
        {{"namespace", job.namespace_}, {"job_id", job.id}, {"reason", halted}});
  // An update counts an allocation with a turn as out of service, and may be waiting for it.
  if (const auto deployment = state.latest_deployment(job.namespace_, job.id);
      (ends_a_turn && deployment && deployment->active()) || has_stand_ins(state, &job))
    command.evals.push_back(evaluation_of(job, model::EvalTrigger::deployment_watcher, now, leader_.rng()));
  const auto then = [this, key = state::Jobs::key(job)](Now at, const Outcome& outcome, Effects&) {
    rolls_.at(key).is_proposing = false;
    look_by(key, at.instant + (outcome.is_applied() ? gathering_window : 1s));
  };
  leader_.propose(now, std::move(command), {.then = then, .takes_instances = true}, effects);
}

}  // namespace core::server
