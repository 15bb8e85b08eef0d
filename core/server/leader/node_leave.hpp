// Drains a node when its client leaves, and restores the node's previous eligibility when the agent restarts.
//
// The node event "Node is leaving" records which agent process left and the node's previous state. Any later
// eligibility or drain event cancels the automatic revert, so that an operator's decision is kept.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/rng.hpp"
#include "core/state/state.hpp"
#include "core/wire/rpc/messages.hpp"

namespace core::server {

/// Whether the node was drained because its client left, with no eligibility or drain change since.
bool has_left(const model::Node& node);

/// Returns the commands to propose, in order, or none if the leave has already started. The first release has no
/// drains, so without `knows_drains` all allocations are migrated at once.
std::vector<state::Command> commands_to_leave(const state::State& state, const model::Node& node,
                                              const wire::rpc::NodeLeave& leave, bool knows_drains, Now now, Rng& rng);

/// Identifies the calling agent process. `number` changes on each restart, and `is_starting` is set in the process's
/// first registration.
struct AgentLife {
  std::uint64_t number = 0;
  bool is_starting = false;
};
/// Returns the command that reverts the leave, if the node has left and its agent has restarted since.
std::optional<state::Command> command_to_return(const state::State& state, const model::Node& node, AgentLife life,
                                                Now now, Rng& rng);

}  // namespace core::server
