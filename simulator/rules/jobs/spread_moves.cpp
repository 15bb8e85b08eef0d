#include "simulator/rules/jobs/spread_moves.hpp"

#include <algorithm>

#include "core/model/stop_reason.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {

bool may_move_for_spread(const Group& group) {
  if (!group.is_wanted() || is_per_node(*group.job)) return false;
  const model::TaskGroup& spec = *group.spec;
  return (!group.job->spreads.empty() || !spec.spreads.empty()) && !has_fixed_indexes(*group.job, spec) &&
         !(spec.ephemeral_disk && (spec.ephemeral_disk->sticky || spec.ephemeral_disk->migrate)) &&
         (!spec.migrate || spec.migrate->max_parallel > 0);
}

bool is_unproven_move(const State& state, const Group& group, const model::Allocation& alloc) {
  if (health_of(alloc) == true || alloc.create_index < group.job->job_modify_index ||
      (group.job->spreads.empty() && group.spec->spreads.empty()) ||
      (!group.spec->migrate && alloc.deployment_id.empty()))
    return false;
  const Alloc previous = state.alloc(alloc.previous_allocation);
  return alloc.reschedule_tracker ||
         (previous != nullptr && model::stop_reason(*previous) == model::StopReason::migration);
}

bool moves_for_spread(const State& state, const model::Allocation& old, const model::Allocation& next) {
  if (next.name != old.name || !is_settled(state, old) || !may_move_for_spread(bare_group_in(state, old))) return false;
  const Group group = group_in(state, old);
  if (old.index() >= group.count() || old.create_index > group.job->job_modify_index ||
      !has_version(next, *group.job) || update_between(*old.job, *group.job, old.task_group) == Update::destructive)
    return false;
  const auto is_beside_next = [&](const model::Allocation& one) {
    const auto a = state.node(one.node_id);
    const auto b = state.node(next.node_id);
    const auto is_equal = [&](const model::Spread& spread) {
      return value_of(spread.attribute, *a) == value_of(spread.attribute, *b);
    };
    return a != nullptr && b != nullptr && std::ranges::all_of(group.job->spreads, is_equal) &&
           std::ranges::all_of(group.spec->spreads, is_equal);
  };
  return !is_beside_next(old) && std::ranges::any_of(group.allocs, [&](const Alloc& one) {
    return one->index() >= group.count() && is_live(*one) && is_beside_next(*one);
  });
}

}  // namespace simulator::promises
