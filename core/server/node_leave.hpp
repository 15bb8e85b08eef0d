// A client that leaves has its node drained, and that is undone when its agent is started again.
//
// The node's event "Node is leaving" is the record of it: it names the life of the agent, and how the node was before.
// Any later event about eligibility or drains ends the leave, so what an operator has decided since is never undone.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/rng.hpp"
#include "core/state/state.hpp"
#include "core/wire/rpc/messages.hpp"

namespace core::server {

/// The node was drained for its client's leave, and nothing else has been decided about it since.
bool has_left(const model::Node& node);

/// What to propose, in this order. Nothing if the leave has begun already. Servers of the first release know no drains:
/// without `knows_drains` all allocations are migrated at once.
std::vector<state::Command> commands_to_leave(const state::State& state, const model::Node& node,
                                              const wire::rpc::NodeLeave& leave, bool knows_drains, Now now, Rng& rng);

/// The life of an agent that is heard. `is_starting`: this is its first registration.
struct AgentLife {
  std::uint64_t number = 0;
  bool is_starting = false;
};
/// What undoes the leave, if the node has left and this is a later life of its agent.
std::optional<state::Command> command_to_return(const state::State& state, const model::Node& node, AgentLife life,
                                                Now now, Rng& rng);

}  // namespace core::server
