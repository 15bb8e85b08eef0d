// Keeps a group's spread when its count is lowered. The indexes above the count must go, wherever they run. So a lower
// instance moves to the place of a higher one if that improves the spread, and the higher one stands in meanwhile.
//
// Nothing is stored. The moves end because each improves the spread, and an instance moves once for a job version.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "core/scheduler/claims.hpp"
#include "core/scheduler/pass.hpp"

namespace core::scheduler {

/// Pairs lower instances with higher ones in the same condition. `holders` includes those above the count, of which
/// `stand_ins` are needed already.
std::vector<SpreadMove> spread_moves(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                                     const std::map<std::int32_t, Claim>& holders,
                                     const std::set<std::int32_t>& stand_ins, WallTime now);

/// Adds the moves that fit to the plan, and takes the moved allocations out of `wanted.in_place`. A move preempts
/// nothing and is never queued. It is left out if it would need its own stand-in's room, because the group would
/// then have fewer instances than its count.
void place_spread_moves(Pass& pass, const model::Job& job, Reconciled& wanted);

}  // namespace core::scheduler
