// The problems of machines that still answer but cannot do their work, and of servers that have failed.
#pragma once

#include <set>
#include <span>

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// Requires a node with an impairment.
Problem impaired_node_problem(const model::Node& node);
Problem server_problem(const TroubledServer& server);

/// Returns those of the `absent` nodes whose machine has since registered as another node, as after a reinstallation.
/// Names are unique only in a managed cluster, so elsewhere the address must be the same too.
std::set<const model::Node*> replaced_nodes(const Call& call, std::span<const model::Node* const> absent);

/// Returns the problems of the servers and the nodes, except for missed heartbeats. The caller must have node:read.
std::vector<Problem> machine_problems(const Call& call);
/// Returns a sentence if the node's certificate or its CA had expired when the node was missed, and else "".
std::string expiry_before_outage(const model::Node& node);

}  // namespace core::api
