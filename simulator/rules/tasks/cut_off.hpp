// CUTOFF: a client that has lost its servers stops an allocation when `stop_on_client_after` has elapsed, and not
// before. The time goes on across restarts of the agent, which may add one heartbeat TTL, and while the agent is
// suspended: after a long suspension, the stop begins with the agent's first event. DISCONNECT checks the servers'
// side, and KILL checks how the tasks are stopped.
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

/// Returns null if the scenario sets clocks or damages stored data. A restarted agent then cannot know the time of its
/// last contact.
std::unique_ptr<Rule> make_cut_off(const Cluster& cluster, const Scenario& scenario);

}  // namespace simulator::checkers
