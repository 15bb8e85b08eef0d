// The numbers that conditions speak of, as they are at a moment of a run.
#pragma once

#include <cstdint>
#include <optional>

#include "simulator/scenario/condition.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

/// Nothing when nobody knows just now: what the leader's state says is unknown without one. Not for `count_of`.
std::optional<std::uint64_t> measure(const Quantity& quantity, const Cluster& cluster);

/// Measures `running` and `serving`, which need no leader: `known` only lists the job's allocations. Returns nullopt
/// for other quantities.
std::optional<std::uint64_t> measure_on_hosts(const Quantity& quantity, const Cluster& cluster,
                                              const core::state::State& known);

}  // namespace simulator
