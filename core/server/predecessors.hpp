// A successor starts only when the allocation that it replaces has ended. On one node the client sees to that. Across
// nodes every server tells it, with the list of the node's allocations: the answer follows from the state alone, so it
// is the same after a change of leader or a restart of the client.
#pragma once

#include "core/state/state.hpp"

namespace core::server {

/// Whether `alloc` has not started, and tasks of an allocation that it replaces still run on another node. A node that
/// is down or disconnected is not waited for.
bool waits_for_predecessor(const state::State& state, const model::Allocation& alloc);

}  // namespace core::server
