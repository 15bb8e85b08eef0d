// The problems of machines that still answer but cannot do their work, and of servers that have failed.
#pragma once

#include "core/api/api.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// Requires a node with an impairment.
Problem impaired_node_problem(const model::Node& node);
Problem server_problem(const TroubledServer& server);

}  // namespace core::api
