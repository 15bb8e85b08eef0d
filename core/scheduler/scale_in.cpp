#include "core/scheduler/scale_in.hpp"

#include <ranges>

#include "core/scheduler/roster.hpp"
#include "core/scheduler/sticky_volumes.hpp"

namespace core::scheduler {

bool has_fixed_indexes(const model::Job& job, const model::TaskGroup& group) {
  return job.is_batch() || has_sticky_volumes(group) || has_per_alloc_volumes(group);
}

std::set<std::int32_t> stand_ins(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                                 const std::map<std::int32_t, Claim>& holders, WallTime now) {
  const std::int32_t count = group.count.value_or(1);
  if (holders.lower_bound(count) == holders.end() || has_fixed_indexes(job, group)) return {};
  AllocList all, above;
  std::set<std::int32_t> kept;
  for (const auto& [index, holder] : std::views::reverse(holders)) {
    all.push_back(holder.alloc);
    if (index < count) continue;
    above.push_back(holder.alloc);
    kept.insert(index);
  }
  Roster roster(snapshot, job, group, Roster::Purpose::lower_count, all, {.now = now});
  for (const model::Allocation* const alloc : roster.take_some(std::move(above))) kept.erase(alloc->index());
  return kept;
}

}  // namespace core::scheduler
