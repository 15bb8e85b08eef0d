// EXCLUSIVE: no device is used by two live processes at once, and a process gets exactly the devices of its task. The
// rule reads what the host's device plugins have handed out, and so also catches a client that starts a task while the
// device's previous user is still stopping.
#pragma once

#include <memory>

#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

/// Returns null if no machine has devices.
std::unique_ptr<Rule> make_device_users(const Cluster& cluster, coverage::Coverage& coverage);

}  // namespace simulator::checkers
