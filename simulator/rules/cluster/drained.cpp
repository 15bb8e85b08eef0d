#include "simulator/rules/cluster/drained.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/scheduler/reconcile.hpp"
#include "simulator/rules/jobs/fit.hpp"

namespace simulator::checkers {

namespace model = core::model;

namespace {

// Whether this node was the only one that the scheduler could use for the allocation, ignoring capacity.
bool is_alone(const core::state::State& state, const model::Node& node, const model::Allocation& alloc,
              core::WallTime now) {
  const promises::Group group = promises::group_in(state, alloc);
  if (group.spec == nullptr || promises::wants_distinct(*group.job, *group.spec)) return true;
  const auto is_ruled_out = [&](const model::Node& other) {
    return promises::may_run_on(*group.job, *group.spec, other) == false ||
           promises::may_run_on(*alloc.job, promises::spec_of(alloc), other) == false;
  };
  constexpr std::int64_t age_of_plans = 10;  // maximum age of the state behind a plan, in seconds
  const std::int64_t known = now.unix_ns / 1'000'000'000 - age_of_plans;
  bool alone = true;
  state.nodes("", [&](const core::state::Ref<model::Node>& other) {
    const bool is_known = other->status_updated_at < known && !other->events.empty() &&
                          other->events.back().timestamp.unix_ns / 1'000'000'000 < known;
    alone = other->id == node.id || !other->ready() || !is_known || is_ruled_out(*other);
    return alone;
  });
  return alone;
}

// Reports a drain that stops an allocation before the deadline without placing a replacement. Canaries are exempt,
// because they are not part of the group's count and are recreated.
std::optional<std::string> stops_without_replacement(const Commit& commit, const core::state::ApplyPlanResult& plan) {
  for (const model::AllocStop& stop : plan.stops) {
    if (stop.desired_description != core::scheduler::being_migrated) continue;
    const auto node = commit.before->node(stop.node_id);
    if (node == nullptr || !node->drain_strategy || node->drain_strategy->is_over(plan.time)) continue;
    const auto alloc = commit.before->alloc(stop.alloc_id);
    if (alloc == nullptr || promises::is_canary(*alloc)) continue;
    const bool is_needed = std::ranges::none_of(plan.placements, [&](const model::Allocation& placement) {
      return placement.previous_allocation == stop.alloc_id || placement.node_id == stop.node_id;
    });
    if (is_needed && !is_alone(*commit.before, *node, *alloc, plan.time))
      return fmt::format("the drain of {} stopped allocation {} before the deadline without a replacement", node->name,
                         stop.alloc_id.substr(0, 8));
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> Drained::committed(const Commit& commit) {
  if (commit.command != nullptr && commit.before != nullptr)
    if (const auto* const plan = core::base::get_if<core::state::ApplyPlanResult>(commit.command))
      return stops_without_replacement(commit, *plan);
  const auto* const drain =
      commit.command == nullptr ? nullptr : core::base::get_if<core::state::DrainNode>(commit.command);
  if (drain == nullptr || !drain->complete || commit.before == nullptr) return std::nullopt;
  const auto node = commit.before->node(drain->node_id);
  if (node == nullptr || !node->drain_strategy) return std::nullopt;
  // A down or disconnected node cannot report the state of its tasks.
  if (node->status == model::NodeStatus::down || node->status == model::NodeStatus::disconnected) return std::nullopt;
  std::optional<std::string> wrong;
  commit.before->allocs_of_node(node->id, [&](const core::state::Ref<model::Allocation>& alloc) {
    const bool stays =
        alloc->job != nullptr && alloc->job->type == "system" && node->drain_strategy->ignore_system_jobs;
    if (!stays && !alloc->client_terminal())
      wrong = fmt::format("the drain of {} is marked complete, but {} is still running there", node->name, alloc->name);
    return !wrong;
  });
  return wrong;
}

}  // namespace simulator::checkers
