#include "core/scheduler/scale_in.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/model/serving.hpp"
#include "core/scheduler/sticky_volumes.hpp"

namespace core::scheduler {
namespace {

// From the most to the least useful.
enum class Usefulness { serving, serving_until_moved, starting, failing_checks, unreachable, ended };

Usefulness usefulness_of(const state::State& snapshot, const Claim& claim) {
  const auto node = snapshot.node(claim.alloc->node_id);
  switch (model::serving_of(*claim.alloc, node.get())) {
    case model::Serving::serving:
      return claim.standing == Standing::migrating || node->drain_strategy ? Usefulness::serving_until_moved
                                                                           : Usefulness::serving;
    case model::Serving::tasks_not_running:
    case model::Serving::checks_pending:
      return Usefulness::starting;
    case model::Serving::checks_failing:
      return Usefulness::failing_checks;
    case model::Serving::node_unreachable:
      return Usefulness::unreachable;
    case model::Serving::stopped:
      break;
  }
  return Usefulness::ended;
}

// A failed allocation above the count holds an instance only if it was kept before. Its reschedule policy then applies.
bool may_stay_above_count(const Claim& claim) {
  const model::Allocation& alloc = *claim.alloc;
  if (!alloc.terminal()) return true;
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  return group != nullptr && claim.index >= group->count.value_or(1) && alloc.next_allocation.empty();
}

}  // namespace

bool has_fixed_indexes(const model::Job& job, const model::TaskGroup& group) {
  return job.type == "batch" || has_sticky_volumes(group) || has_per_alloc_volumes(group);
}

std::set<std::int32_t> indexes_to_drop(const state::State& snapshot, const std::map<std::int32_t, Claim>& holders,
                                       std::int32_t count) {
  std::set<std::int32_t> dropped;
  if (holders.empty() || (holders.begin()->first >= 0 && holders.rbegin()->first < count)) return dropped;
  std::vector<std::pair<Usefulness, std::int32_t>> ranked;
  for (const auto& [index, holder] : holders) {
    if (index < 0 || (index >= count && !may_stay_above_count(holder)))
      dropped.insert(index);
    else if (std::ssize(holders) > count)
      ranked.emplace_back(usefulness_of(snapshot, holder), index);
  }
  std::ranges::sort(ranked);
  for (auto i = static_cast<std::size_t>(count); i < ranked.size(); ++i) dropped.insert(ranked[i].second);
  return dropped;
}

}  // namespace core::scheduler
