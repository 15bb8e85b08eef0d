// Asks the rosters of a service which allocations may migrate, for drains and for rebalancing.
#pragma once

#include <vector>

#include "core/base/function_ref.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// Whether the allocation will be stopped as soon as its replacement has fetched what it needs. Nothing may count on
/// it.
bool awaits_stop(const state::State& state, const model::Allocation& alloc);

enum class MoveWish {
  stay,
  move,    // the caller wants to mark the allocation for migration
  moving,  // the caller marks it in any case, but the state does not show that yet
};

/// Returns the allocations with MoveWish::move that may be marked for migration now. `job` is the current version of a
/// service job, and `wish_of` is called for its live allocations that are not marked.
std::vector<state::Ref<model::Allocation>> next_moves(const state::State& state, const model::Job& job,
                                                      base::FunctionRef<MoveWish(const model::Allocation&)> wish_of);

}  // namespace core::scheduler
