// Instances that cannot come (docs/jobs/guarantees.md). They lower the number that must serve during a disruption.
#pragma once

#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {

/// Whether the group's static port is certainly held by the group itself on every node that could run it, and there is
/// such a node.
bool holds_its_port_everywhere(const State& state, const Group& group);

/// Whether the job's own allocations may leave no room for one more of the group, even if all other jobs ended.
/// `needs_node` also asks for an eligible node that may run the group.
bool may_lack_own_room(const State& state, const Group& group, bool needs_node);

struct GivenUp {
  std::int64_t instances = 0;  // the most that may be unable to come
  std::int64_t uncovered = 0;  // those of them without a stand-in
};
/// `change` is the one that is being judged.
GivenUp given_up(const Change& change, const State& state, const Group& group, bool for_migration);

}  // namespace simulator::promises
