#include "simulator/rules/rest/waits.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/api/overview/waits.hpp"
#include "core/model/serving.hpp"
#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/holds.hpp"
#include "simulator/rules/judging.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace scheduler = core::scheduler;
namespace state = core::state;

// When the group's last reschedule delay has passed. A silent node's `lost_after` is a deadline, and does not count.
core::WallTime end_of_delays(const state::State& state, const scheduler::AllocList& allocs, core::WallTime wall) {
  for (const model::Allocation* const alloc : allocs) {
    const auto follow_up = state.eval(alloc->followup_eval_id);
    const model::TaskGroup& group = *alloc->job->find_group(alloc->task_group);
    const auto since = scheduler::away_since(*alloc);
    const auto timeout = scheduler::lost_after(group);
    if (follow_up == nullptr) continue;
    // The follow-up is for `lost_after` if that is shorter than the delay.
    if (since && !alloc->terminal() && alloc->next_allocation.empty() && scheduler::replaces_the_away(group))
      wall = std::max(wall, scheduler::next_attempt(*alloc, *since).value_or(wall));
    // A follow-up can be early, so the client gets its whole time to stop once more.
    if (const auto stop_time = scheduler::client_stop_time(group); stop_time && !alloc->terminal())
      wall = std::max(wall, follow_up->wait_until + *stop_time);
    else if (alloc->terminal() || (since && timeout && follow_up->wait_until < *since + *timeout))
      wall = std::max(wall, follow_up->wait_until);
  }
  return wall;
}

bool goes_on_alone(state::State copy, const model::Job& job, const model::Allocation* awaited, core::WallTime wall) {
  state::UpdateAllocsFromClient ends{{}, {}, wall};
  copy.allocs("", [&](const state::Ref<model::Allocation>& alloc) {
    const bool is_own = alloc->namespace_ == job.namespace_ && alloc->job_id == job.id;
    if (!alloc->client_terminal() && (!is_own || alloc->server_terminal()))
      ends.allocs.emplace_back(*alloc).client_status = model::ClientStatus::complete;
    return true;
  });
  copy.apply(copy.index() + 1, state::Command(std::move(ends)));
  core::Rng rng(copy.index());
  const model::Evaluation eval = core::server::evaluation_of(job, model::EvalTrigger::node_update, {{}, wall}, rng);
  const scheduler::Scheduled scheduled = scheduler::plan(copy, eval, rng, wall, {});
  const model::Plan& plan = scheduled.plan;
  // The first attempt to place it ends the wait too: the roster then gives it up.
  bool was_tried = false;
  copy.evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& one) {
    return !(was_tried = one->status == model::EvalStatus::blocked);
  });
  if (excused("its placement has not been tried yet", !was_tried && !scheduled.eval.failed_tg_allocs.empty()))
    return true;
  return std::ranges::count(plan.placements, 0U, &model::Allocation::create_index) > 0 ||
         (awaited != nullptr && std::ranges::count(plan.stops, awaited->id, &model::AllocStop::alloc_id) > 0);
}

bool has_node(const state::State& state, const model::Job& job, const model::TaskGroup& group,
              const model::Allocation& alloc) {
  return scheduler::Absences(state, job, group, {&alloc}, {}, {}).room() != scheduler::Room::no_node;
}

// Whether the allocation can get better where it is, or is being replaced.
bool can_recover(const state::State& state, const model::Allocation& alloc) {
  const auto next = state.alloc(alloc.next_allocation);
  if (alloc.is_migrating()) return next != nullptr && !next->terminal();
  return !alloc.terminal() && model::is_reachable(state.node(alloc.node_id).get());
}

}  // namespace

std::optional<std::string> endless_wait(const state::State& state, const model::Job& job, core::WallTime wall) {
  using enum scheduler::Roster::Obstacle::Kind;
  if (job.stop || job.runs_to_completion()) return std::nullopt;
  scheduler::AllocList all;
  auto groups = scheduler::allocs_by_group(state, job);
  for (const auto& [name, allocs] : groups) all.insert(all.end(), allocs.begin(), allocs.end());
  for (const core::api::GroupWait& wait : core::api::waits_of(state, job, scheduler::current_allocs(job, all))) {
    if (!wait.obstacle) continue;
    const auto& [kind, awaited, text, instance] = *wait.obstacle;
    if (excused("the job forbids the disruption", kind == forbidden)) continue;
    if (instance.empty()) return fmt::format("a wait of job {} names no instance: {}", job.id, wait.text);
    if (judged(awaited != nullptr && can_recover(state, *awaited))) continue;
    const model::TaskGroup& group = *job.find_group(wait.alloc->task_group);
    const auto is_handing_over = [&](const model::Allocation* one) {
      const auto next = state.alloc(one->next_allocation);
      return next != nullptr && model::is_taking_over(*next, *one) && can_recover(state, *next);
    };
    const auto is_serving = [&](const model::Allocation* one) {
      const bool is_canary = one->deployment_status && one->deployment_status->canary;  // it makes up for no instance
      return !is_canary && model::is_serving(*one, state.node(one->node_id).get());
    };
    // Before a promotion, an instance is replaced with its own version.
    const auto has_volumes = [&](const model::Allocation* one) {
      return !one->terminal() && !one->job->find_group(group.name)->volumes.empty();
    };
    const bool is_moving = awaited != nullptr && awaited->is_migrating();
    const auto next = is_moving ? state.alloc(awaited->next_allocation) : nullptr;
    if (excused("the change has harmed an instance", kind == unhealthy) ||
        excused("an allocation stays until its replacement works",
                next != nullptr && model::is_taking_over(*next, *awaited)) ||
        excused("a drain keeps the last instance, and what has no node to go to",
                (kind == no_node || is_moving) && (std::ranges::count_if(groups[group.name], is_serving) <= 1 ||
                                                   !has_node(state, job, group, *wait.alloc))) ||
        excused("a handover is about to free room", std::ranges::any_of(all, is_handing_over)) ||
        excused(
            "an instance waits for its volume",
            !group.volumes.empty() ||
                (awaited != nullptr ? has_volumes(awaited) : std::ranges::any_of(groups[group.name], has_volumes))) ||
        excused("the job is held", state::is_held(state, job) || state::awaited_alloc_of(state, job) != nullptr))
      continue;
    if (!goes_on_alone(state, job, awaited, end_of_delays(state, groups[group.name], wall)))
      return fmt::format("job {} waits for {}, which cannot come: {}", job.id, instance, wait.text);
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
