// After an import from HashiCorp's Nomad, nodes are awaited: their machines still belong to the old cluster, and their
// allocations run there.
//
// An awaited node is `initializing` and has no heartbeat timer. Its allocations therefore count as running and stay in
// the service catalog, and nothing is placed on it. It arrives when its client registers, which replaces the node's
// row. An operator gives it up by purging it.
#pragma once

#include "core/state/state.hpp"

namespace core::state {

bool is_awaited(const model::Node& node);
bool is_on_awaited_node(const State& state, const model::Allocation& alloc);

/// Returns an allocation on an awaited node that scheduling this job would update or replace, or null. The old cluster
/// would go on running it, so the job must not be scheduled until that node has arrived. System and sysbatch jobs never
/// wait, because their allocations are replaced only on their own nodes.
Ref<model::Allocation> awaited_alloc_of(const State& state, const model::Job& job);

}  // namespace core::state
