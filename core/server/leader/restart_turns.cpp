#include "core/server/leader/restart_turns.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "core/model/serving.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/roster.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::server {
namespace {

constexpr Duration usual_min_healthy_time = 10s;
constexpr Duration usual_healthy_deadline = 5min;
constexpr std::size_t max_halts_a_command = 512;

model::RestartTurn stored_turn(const model::Allocation& alloc) {
  const auto& turn = alloc.desired_transition.restart_turn;
  return turn != nullptr ? *turn : model::RestartTurn{};
}

// Adds the waiting tasks to a turn. A task that has already used the turn is added only if `again` is set.
void add_waiting_tasks(model::RestartTurn& turn, const model::Allocation& alloc, bool again) {
  for (const auto& [name, task] : alloc.task_states)
    if (task.restart_max_parallel > 0 && (again || !turn.tasks.contains(name))) turn.tasks[name] = task.restarts;
}

// This includes sidecars, which do not count for serving.
bool has_restart_ahead(const model::Allocation& alloc) {
  const model::RestartTurn turn = stored_turn(alloc);
  return std::ranges::any_of(alloc.task_states, [&](const auto& entry) {
    const auto given = turn.tasks.find(entry.first);
    const model::TaskState& task = entry.second;
    return given != turn.tasks.end() && (task.state == model::TaskRunState::pending ||
                                         (task.restart_max_parallel > 0 && task.restarts == given->second));
  });
}

WallTime latest_task_start(const model::Allocation& alloc) {
  WallTime latest{0};
  for (const auto& [name, task] : alloc.task_states)
    if (task.started_at.is_set()) latest = std::max(latest, task.started_at);
  return latest;
}

// A scheduler may be working from a snapshot that lacks a new turn.
std::string scheduling_under_way(const state::State& state, const model::Job& job, const std::string& group,
                                 const scheduler::Roster& roster) {
  const auto deployment = state.latest_deployment(job.namespace_, job.id);
  if (deployment != nullptr && deployment->status == model::DeploymentStatus::running &&
      deployment->task_groups.contains(group)) {
    const model::DeploymentState& part = deployment->task_groups.at(group);
    if ((part.desired_canaries == 0 || part.promoted) && part.healthy_allocs < part.desired_total)
      for (const auto& [id, one] : roster.instances())
        if (one.condition != scheduler::Roster::Condition::unreachable && !one.alloc->terminal() &&
            (scheduler::is_older(*one.alloc, job) || one.alloc->health() != true))
          return fmt::format("a deployment is in progress, and has not finished with {}", one.alloc->name);
  }
  return has_due_evaluation(state, job) ? "an evaluation of the job is pending" : "";
}

}  // namespace

std::int32_t restart_limit_of(const model::Allocation& alloc) { return scheduler::restart_limit(alloc); }

/// What one decision finds.
struct RestartTurns::Survey {
  Now now;
  const state::State& state;
  const model::Job& job;
  const model::TaskGroup& group;
  Duration min_healthy_time = usual_min_healthy_time;
  Duration timeout = usual_min_healthy_time + usual_healthy_deadline;
  std::optional<scheduler::Roster> roster{};
  std::set<std::string_view> settled{};  // the IDs of those that serve steadily, with no restart ahead
  Allocs waiting{};                      // they wait without a turn
  Allocs ready{};                        // those of `waiting` that may get one
  bool was_halted = false;
  std::string overdue{};  // names an allocation that has not come back from its turn
  std::map<std::string, model::RestartTurn> turns{};
  std::map<std::string, Steady> steady{};
  std::map<std::string, Instant> due_at{};
  Instant look_again_at = Instant::never();

  /// If `at` is still ahead, the group is looked at again then.
  bool has_reached(Instant at) {
    if (at > now.instant) look_again_at = std::min(look_again_at, at);
    return at <= now.instant;
  }
};

RestartTurns::Decision RestartTurns::decide(Now now, const state::State& state, const model::Job& job,
                                            const model::TaskGroup& group, const Allocs& allocs) {
  Survey survey{now, state, job, group};
  if (group.update && group.update->healthy_deadline > Duration{}) {
    survey.min_healthy_time = group.update->min_healthy_time;
    survey.timeout = group.update->min_healthy_time + group.update->healthy_deadline;
  }
  survey.was_halted = std::ranges::any_of(
      allocs, [](const auto* one) { return !one->terminal() && !stored_turn(*one).halted.empty(); });
  const auto is_settled = [&](const model::Allocation& alloc) {
    return !has_restart_ahead(alloc) && is_steady(survey, alloc) && survey.settled.insert(alloc.id).second;
  };
  survey.roster.emplace(state, job, group, scheduler::Roster::Purpose::restart, allocs,
                        scheduler::Observed{.is_steady = is_settled});
  for (const auto& [id, instance] : survey.roster->instances()) add(survey, *instance.alloc);
  give_turns(survey);
  steady_ = std::move(survey.steady);
  due_at_ = std::move(survey.due_at);

  Decision out{{}, survey.look_again_at};
  for (const model::Allocation* const alloc : allocs) {
    const model::RestartTurn& turn = survey.turns[alloc->id];
    if (alloc->terminal() || turn == stored_turn(*alloc)) continue;
    if (turn.halted.empty() || out.changes.size() < max_halts_a_command) out.changes.emplace(alloc->id, turn);
  }
  return out;
}

void RestartTurns::add(Survey& survey, const model::Allocation& alloc) const {
  using enum scheduler::Roster::Condition;
  const auto condition = survey.roster->instances().at(alloc.id).condition;
  if (condition == failed || condition == unreachable) return;
  const bool steady = survey.settled.contains(alloc.id);
  const bool waits = restart_limit_of(alloc) > 0;
  if ((alloc.desired_transition.has_restart_turn() && !steady) || (waits && condition == failing)) {
    add_waiting_tasks(survey.turns[alloc.id] = {.tasks = stored_turn(alloc).tasks}, alloc, condition == failing);
    survey.roster->add_disruption(alloc);
    return note_holder(survey, alloc);
  }
  if (waits) survey.waiting.push_back(&alloc);
  if (waits && (condition == flapping || condition == serving)) survey.ready.push_back(&alloc);
}

bool RestartTurns::is_steady(Survey& survey, const model::Allocation& alloc) const {
  Steady steady{.at = survey.now.instant + survey.min_healthy_time};
  for (const auto& [name, task] : alloc.task_states) steady.restarts += task.restarts;
  if (const auto known = steady_.find(alloc.id); known != steady_.end() && known->second.restarts == steady.restarts)
    steady = known->second;
  // Nothing was observed before the roll, so trust the allocations that have been running for long enough.
  if (!halt_at_ && !alloc.desired_transition.has_restart_turn() &&
      latest_task_start(alloc) + survey.min_healthy_time <= survey.now.wall)
    steady.at = survey.now.instant;
  survey.steady.emplace(alloc.id, steady);
  return survey.has_reached(steady.at);
}

void RestartTurns::note_holder(Survey& survey, const model::Allocation& alloc) const {
  const auto known = due_at_.find(alloc.id);
  const Instant due_at = known != due_at_.end() ? known->second : survey.now.instant + survey.timeout;
  survey.due_at.emplace(alloc.id, due_at);
  if (survey.has_reached(due_at) || survey.was_halted)
    survey.overdue = fmt::format("allocation {:.8} on {} does not serve after its restart", alloc.id, alloc.node_name);
}

void RestartTurns::give_turns(Survey& survey) {
  std::string why = !survey.overdue.empty()
                        ? survey.overdue
                        : scheduling_under_way(survey.state, survey.job, survey.group.name, *survey.roster);
  // The longest running goes first, so that frequent changes still reach every allocation.
  std::ranges::sort(survey.ready, {}, [](const model::Allocation* one) {
    return std::tuple(latest_task_start(*one), std::string_view(one->id));
  });
  const Allocs given = why.empty() ? survey.roster->take_some(survey.ready) : Allocs{};
  for (const model::Allocation* const alloc : given) add_waiting_tasks(survey.turns[alloc->id], *alloc, true);
  const bool advances = !given.empty() || survey.waiting.empty();
  if (advances || !halt_at_) halt_at_ = survey.now.instant + survey.timeout;
  if (advances || (!survey.was_halted && survey.overdue.empty() && !survey.has_reached(*halt_at_))) return;
  if (why.empty()) why = survey.roster->obstacle_for(*survey.waiting.front()).text;
  // The first reason stays, because each new one would be a write and a task event for the whole group.
  for (const model::Allocation* const alloc : survey.waiting) {
    const std::string told = stored_turn(*alloc).halted;
    survey.turns[alloc->id].halted = told.empty() ? why : told;
  }
}

}  // namespace core::server
