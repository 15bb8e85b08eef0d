// Tells the author of a scenario which of its keys explain a result.
#pragma once

#include <string>
#include <vector>

#include "simulator/rules/violation.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

/// Adds to failures of COUNT and EXPECT why the job that they name does not run, and which keys would help.
void explain_violations(const Cluster& cluster, const Scenario& scenario, std::vector<checkers::Violation>& violations);

/// Returns an error if a client's agent has replaced or removed an attribute that the scenario states, or else an empty
/// string. Removed attributes count only if `has_settled`, because a driver's are absent while it is down.
std::string overwritten_attribute(const Cluster& cluster, const Scenario& scenario, bool has_settled);

}  // namespace simulator
