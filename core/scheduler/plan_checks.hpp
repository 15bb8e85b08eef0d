// The leader's last look at a plan, on the current state.
#pragma once

#include "core/model/plan.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// Whether the plan's deployment, or its lower count, replaces live allocations.
bool takes_instances(const state::State& state, const model::Plan& plan);
/// Whether the rosters still grant that, although a drain or a restart may have taken instances since the snapshot.
bool is_still_granted(const state::State& state, const model::Plan& plan);

/// Names an invariant that committing `result` would break or rely on in vain, or returns "". No race can cause
/// that, only a bug. The cost follows the size of the plan.
std::string broken_invariant(const state::State& state, const model::PlanResult& result);

}  // namespace core::scheduler
