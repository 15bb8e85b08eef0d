// AUDIT: where every agent enforces an unfiltered audit log, a write is on a platter before it commits or succeeds.
#pragma once

#include <memory>
#include "simulator/rules/checker.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

/// Null in other clusters.
std::unique_ptr<Rule> make_audited(const Cluster& cluster);

}  // namespace simulator::checkers
