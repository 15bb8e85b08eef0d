// FETCHED: OVERLAP believes a task that reports its image and artifacts as fetched. This rule checks that report
// against the task's host, at the moment when its predecessor is signalled.
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::unique_ptr<Rule> make_early_fetches(const Cluster& cluster);

}  // namespace simulator::checkers
