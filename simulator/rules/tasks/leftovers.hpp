// LEFTOVER: when the cluster has settled, a host has no container, CSI mount or half-fetched artifact of an allocation
// that has ended.
#pragma once

#include <string>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

/// Returns one message for each resource leaked on the client. `state` is the leader's state.
std::vector<std::string> leftovers(const Cluster& cluster, NodeId node, const core::state::State& state);

}  // namespace simulator::checkers
