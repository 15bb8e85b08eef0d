#include "core/api/overview/waits.hpp"

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/rollout.hpp"

namespace core::api {
namespace {

using scheduler::Roster;

std::optional<Roster::Purpose> awaited_disruption(const model::Job& job, const model::TaskGroup& group,
                                                  const model::Allocation& alloc, const model::Node* node) {
  using enum Roster::Purpose;
  if (alloc.terminal() || node == nullptr) return std::nullopt;
  if (job.is_service() && node->drain_strategy) return migration;
  if (alloc.index() >= group.count && scheduler::is_older(alloc, job)) return lower_count;
  if (scheduler::restart_limit(alloc) > 0 && !alloc.desired_transition.has_restart_turn()) return restart;
  return scheduler::is_older(alloc, job) && (job.is_service() || node->ready()) ? std::optional(update) : std::nullopt;
}

// A marked allocation waits for its replacement. One above the count gets none, and waits for the lower instances.
Roster::Obstacle obstacle_of_marked(const state::State& state, const model::Job& job, const model::TaskGroup& group,
                                    const scheduler::AllocList& allocs, const model::Allocation& alloc) {
  if (alloc.index() >= group.count)
    if (const auto taken = Roster(state, job, group, Roster::Purpose::lower_count, allocs).take(alloc); !taken)
      return taken.error();
  return {Roster::Obstacle::Kind::leaving, &alloc,
          fmt::format("the replacement of {} {}", alloc.name,
                      alloc.next_allocation.empty() ? "has no room" : "is not ready"),
          alloc.name};
}

GroupWait drain_wait(const model::Allocation& alloc, const model::Node& node, const Roster::Obstacle& obstacle) {
  using enum Roster::Obstacle::Kind;
  const bool is_marked = alloc.is_migrating();
  const WallTime deadline = node.drain_strategy->force_deadline;
  return {&alloc,
          fmt::format("The drain of {} waits because {}. {}.", node.name, obstacle.text,
                      deadline.is_set() ? "Its deadline is " + describe::wall_time_text(WallTime{
                                                                   deadline.unix_ns - deadline.unix_ns % 1'000'000'000})
                                        : "It has no deadline"),
          !is_marked && (obstacle.kind == forbidden || obstacle.kind == not_serving || obstacle.kind >= missing),
          obstacle};
}

}  // namespace

scheduler::AllocList read_current_allocs(const Call& call, const model::Job& job,
                                         std::vector<state::Ref<model::Allocation>>* owners) {
  scheduler::AllocList all;
  call.state().allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    all.push_back(alloc.get());
    if (owners == nullptr) return spend_on_row(call.budget);
    owners->push_back(alloc);
    return call.budget.spend(300, 512);
  });
  return scheduler::current_allocs(job, std::move(all));
}

std::vector<GroupWait> waits_of(const state::State& state, const model::Job& job, const scheduler::AllocList& current) {
  using enum Roster::Purpose;
  std::vector<GroupWait> out;
  if (job.stop || job.runs_to_completion()) return out;
  model::Evaluation eval;
  eval.namespace_ = job.namespace_;
  eval.job_id = job.id;
  const scheduler::Rollout rollout(state, &job, eval, true);
  std::map<std::string_view, scheduler::AllocList> groups;
  for (const model::Allocation* const alloc : current) groups[alloc->task_group].push_back(alloc);
  for (const model::TaskGroup& group : job.task_groups) {
    std::map<Roster::Purpose, scheduler::AllocList> waiting;
    for (const model::Allocation* const alloc : groups[group.name])
      if (const auto purpose = awaited_disruption(job, group, *alloc, state.node(alloc->node_id).get()))
        waiting[*purpose].push_back(alloc);
    const auto part = rollout.part_of(group);
    for (const auto& [purpose, allocs] : waiting) {
      Roster roster(state, job, group, purpose, groups[group.name]);
      const model::Allocation& first = *roster.in_order(allocs).front();
      if (purpose == migration && first.is_migrating()) {
        out.push_back(drain_wait(first, *state.node(first.node_id),
                                 obstacle_of_marked(state, job, group, groups[group.name], first)));
      } else if (purpose == lower_count) {
        const auto taken = roster.take(first);
        out.push_back({&first, fmt::format("{} is above the count, and stays until {}.{}", first.name,
                                           part.canarying() ? "a new version is promoted"
                                                            : "the lower instances serve, or its node is drained",
                                           part.canarying() || taken ? "" : " Now " + taken.error().text + ".")});
      } else if (const auto taken = roster.take(first); taken) {
        continue;
      } else if (purpose == migration) {
        out.push_back(drain_wait(first, *state.node(first.node_id), taken.error()));
      } else if (purpose == restart || rollout.goes_on(part)) {
        const bool has_deadline = purpose == update && part.known && part.state.progress_deadline > Duration{};
        out.push_back({&first,
                       fmt::format("The {} waits because {}. It continues when that changes{}.",
                                   purpose == update ? "update" : "rolling restart", taken.error().text,
                                   has_deadline ? ", or fails at its progress deadline" : ""),
                       false, taken.error()});
      }
    }
  }
  return out;
}

}  // namespace core::api
