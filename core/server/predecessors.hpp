// A replacement starts only after its previous allocation has stopped. On the same node, the client enforces this.
// Across nodes, the servers mark the allocations that must wait in the node's allocation list. The result depends only
// on the state, so it survives leader changes and client restarts.
#pragma once

#include "core/state/state.hpp"

namespace core::server {

/// Whether `alloc` has not started, and tasks of an allocation that it replaces still run on another node. A node that
/// is down or disconnected is not waited for.
bool waits_for_predecessor(const state::State& state, const model::Allocation& alloc);

}  // namespace core::server
