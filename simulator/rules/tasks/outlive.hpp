// OUTLIVE: a running task outlives a disk that is full or hangs, and an agent without descriptors.
//
// - A write that fails, and a program that the agent cannot start, do not fail a running task.
// - No `change_mode` restarts a task while its machine has been unable to write since before the agent last tried.
// - A check that the agent cannot run does not begin to fail.
// - The node reports a file of a running task that stays unwritten, and writes it once the disk works.
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::unique_ptr<Rule> make_outlive(const Cluster& cluster);

}  // namespace simulator::checkers
