// A replacement starts only after its previous allocation has stopped. If both are on the same node, the client
// enforces this. Otherwise the servers mark the replacement as waiting in the allocation list that they send to its
// node. The mark depends only on the state, so it survives leader changes and client restarts.
#pragma once

#include "core/state/state.hpp"

namespace core::server {

/// Whether `alloc` has not started, and tasks of an allocation that it replaces still run on another node. Allocations
/// on down or disconnected nodes are ignored. A model::Handover with overlap never waits, and one without also waits
/// until the old allocation is told to stop. An impaired node may be unable to report the end, so it is waited for only
/// as long as a stop takes, if `now` is given.
bool waits_for_predecessor(const state::State& state, const model::Allocation& alloc, WallTime now = {});

}  // namespace core::server
