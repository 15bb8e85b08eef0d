#include "core/scheduler/pacing.hpp"

#include "core/scheduler/roster.hpp"

namespace core::scheduler {

bool awaits_stop(const state::State& state, const model::Allocation& alloc) {
  const auto next = state.alloc(alloc.next_allocation);
  return next != nullptr && model::is_taking_over(*next, alloc) && !next->handover->overlaps();
}

std::vector<state::Ref<model::Allocation>> next_moves(const state::State& state, const model::Job& job,
                                                      base::FunctionRef<MoveWish(const model::Allocation&)> wish_of) {
  std::vector<state::Ref<model::Allocation>> out;
  for (const auto& [name, allocs] : allocs_by_group(state, job)) {
    const model::TaskGroup* const group = job.find_group(name);
    if (group == nullptr) continue;  // the scheduler stops its allocations
    Roster roster(state, job, *group, Roster::Purpose::migration, allocs);
    AllocList wanted;
    for (const model::Allocation* const alloc : allocs) {
      const MoveWish wish = alloc->terminal() || alloc->is_migrating() ? MoveWish::stay : wish_of(*alloc);
      if (wish == MoveWish::move) wanted.push_back(alloc);
      if (wish == MoveWish::moving) roster.add_disruption(*alloc);
    }
    for (const model::Allocation* const alloc : roster.take_some(std::move(wanted)))
      out.push_back(state.alloc(alloc->id));
  }
  return out;
}

}  // namespace core::scheduler
