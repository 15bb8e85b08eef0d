// Finds the groups that might not have found room if the scheduler had taken the jobs or the nodes in another order.
//
// A group is safe if the nodes have so many places for it that the other new allocations cannot take enough of them,
// wherever they go. The test errs on the side of doubt.
#pragma once

#include <set>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/tools/rehearse/dependencies.hpp"
#include "simulator/tools/rehearse/outcome.hpp"

namespace simulator::rehearse {

/// `before` and `after` are the states at the start and the end of a run, and `groups` are all its groups.
std::set<GroupKey> contested_groups(const core::state::State& before, const core::state::State& after,
                                    const std::vector<GroupOutcome>& groups);

}  // namespace simulator::rehearse
