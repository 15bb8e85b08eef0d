#include "simulator/rules/cluster/enough_healthy.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string_view>

#include <fmt/format.h>

#include "core/scheduler/reconcile.hpp"
#include "simulator/rules/jobs/rows.hpp"

namespace simulator::checkers {

namespace model = core::model;
namespace state = core::state;

namespace {

struct Group {
  std::int32_t unhealthy = 0;
  std::int32_t taken_away = 0;  // healthy allocations that the update stops
};

}  // namespace

std::optional<std::string> EnoughHealthy::committed(const Commit& commit) {
  const auto* const plan =
      commit.command == nullptr ? nullptr : core::base::get_if<state::ApplyPlanResult>(commit.command);
  if (plan == nullptr || !plan->job || commit.before == nullptr) return std::nullopt;
  std::set<std::string_view> updated;
  std::set<std::string_view> surplus;
  for (const model::AllocStop& stop : plan->stops) {
    if (stop.desired_description == core::scheduler::being_updated) updated.insert(stop.alloc_id);
    if (stop.desired_description == core::scheduler::not_needed) surplus.insert(stop.alloc_id);
  }
  if (updated.empty()) return std::nullopt;

  std::map<std::string, Group> groups;
  const std::int64_t known = (plan->time + -age_of_plans).unix_ns;
  commit.before->allocs_of_job(plan->job->namespace_, plan->job->id, [&](const state::Ref<model::Allocation>& alloc) {
    const bool canary = alloc->deployment_status && alloc->deployment_status->canary;
    if (alloc->terminal() || canary || alloc->desired_transition.migrate.value_or(false)) return true;
    if (alloc->modify_time > known) return true;       // the scheduler may not have seen this change yet
    if (surplus.contains(alloc->id)) return true;      // no longer needed after a scale-down
    if (!alloc->next_allocation.empty()) return true;  // its status is "unknown" and it was replaced
    // A system job needs no allocation on a node that is not ready.
    if (plan->job->type == "system" && !promises::is_on_ready_node(*commit.before, *alloc)) return true;
    // A system job does not wait for a node that cannot fit the new version or was not ready when the plan was made.
    const bool stays_old = alloc->job->version != plan->job->version && !updated.contains(alloc->id);
    if (plan->job->type == "system" && stays_old) return true;
    Group& group = groups[alloc->task_group];
    if (!core::scheduler::is_well(*alloc))
      ++group.unhealthy;
    else if (updated.contains(alloc->id))
      ++group.taken_away;
    return true;
  });
  for (const auto& [name, group] : groups) {
    const model::TaskGroup* const wanted = plan->job->find_group(name);
    if (wanted == nullptr || !wanted->update || wanted->update->max_parallel <= 0) continue;
    if (group.taken_away > 0 && group.unhealthy + group.taken_away > wanted->update->max_parallel)
      return fmt::format(
          "an update stops {} healthy allocations of group {} of job {} while {} others are not healthy, but "
          "max_parallel is {}",
          group.taken_away, name, plan->job->id, group.unhealthy, wanted->update->max_parallel);
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
