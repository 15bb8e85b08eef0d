// One run shows one of the things that can happen. These doubts cover the others that are worse: another order of
// placements, other victims of preemption, and work that was under way when the cluster was captured.
#pragma once

#include <set>

#include "core/state/state.hpp"
#include "simulator/tools/rehearse/plot.hpp"

namespace simulator::rehearse {

/// Returns the groups that were starting, being updated, or about to be restarted by a template when they were
/// captured. The copy does that work before the story begins.
std::set<GroupKey> unsettled_groups(const Capture& capture, const Replica& replica);

/// Adds only doubts that touch an expectation. `before` and `after` are the states at the start and the end of the run.
/// `outcome` must still contain all groups, and its expectations must have been judged.
void add_chance_doubts(const Replica& replica, const Plot& plot, const core::state::State& before,
                       const core::state::State& after, Outcome& outcome);

}  // namespace simulator::rehearse
