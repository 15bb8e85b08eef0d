// Explains indirect effects: restarts, preemptions and unreachable services, each from its first cause.
#pragma once

#include <vector>

#include "simulator/tools/rehearse/departures.hpp"
#include "simulator/tools/rehearse/dependencies.hpp"
#include "simulator/tools/rehearse/outcome.hpp"

namespace simulator::rehearse {

/// Whether the set of the group's instances was not the same throughout the run.
inline bool has_changed(const GroupOutcome& group) { return group.serving.size() > 1 || group.lost > 0; }
/// Whether the group had instances, and then none for a while.
inline bool has_outage(const GroupOutcome& group) { return group.before > 0 && group.lowest == 0 && group.stays_up(); }

/// `groups` must contain all groups. No chain is the beginning of another.
std::vector<Chain> chains_of(const std::vector<GroupOutcome>& groups, const std::vector<Departure>& departures,
                             const Dependencies& dependencies, bool variables_changed);

}  // namespace simulator::rehearse
