// RECALL: a client knows the same after a restart of its agent as before it.
//
// - It reads the files that its disk had confirmed.
// - Whenever no write of a file is under way, the rule notes what the client knows about that file's subject: an
//   allocation, or the node's metadata. A client that has read that same file must know the same again.
// - The first record that it writes for an allocation keeps what only that record holds, such as restart attempts.
//
// The rule follows the first few clients of a cluster.
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::unique_ptr<Rule> make_recall(const Cluster& cluster, const Scenario& scenario);

}  // namespace simulator::checkers
