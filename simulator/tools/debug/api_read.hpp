// Answers a read of the HTTP API with the state of one moment. This advances and changes the run, so it is for a forked
// copy that is discarded afterwards.
#pragma once

#include <expected>
#include <string>

#include "simulator/run/user_input.hpp"
#include "simulator/tools/debug/api_response.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::debug {

/// The agent of this name if it can take a request now, or why not. An empty name means the leader, or else the first
/// agent that runs.
std::expected<NodeId, std::string> choose_agent(const Cluster& cluster, const std::string& name);

/// `is_endless`: the request opens a stream without an end, of which only the beginning is returned.
ApiResponse read_api(Cluster& cluster, const UserRequest& request, bool is_endless);

/// One step of a world whose rules are no longer asked. It survives a failed check. False if nothing is left to do.
bool step_unjudged(io_sim::World& world);

}  // namespace simulator::debug
