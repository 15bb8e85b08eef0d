// PLUGINS: the faults of a plugin harm only its own tasks, and only while they last.
//
// - A task of an external driver does not start while an earlier run of it is still there.
// - No plugin makes raw_exec unhealthy, or delays the start of an allocation that needs no plugin. The delay is judged
//   only in scenarios in which nothing else slows a host down. That no such task is stopped follows from KILL.
// - At the end, every external driver is healthy, and each node lists its devices as they are.
#pragma once

#include <cstddef>
#include <memory>

#include "core/state/state.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

/// `committed` is the region's newest state. Returns null if no machine of the region has plugins.
std::unique_ptr<Rule> make_plugin_harm(const Cluster& cluster, const Scenario& scenario, std::size_t region,
                                       const core::state::State& committed, coverage::Coverage& coverage);

}  // namespace simulator::checkers
