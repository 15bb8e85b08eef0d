// Prevents work from running twice during a migration from HashiCorp's Nomad, by tracking held jobs and allocations
// left running in the old cluster.
#pragma once

#include <string_view>

#include "core/state/state.hpp"

namespace core::state {

/// Whether the job is held (see HoldJob). A held job gets no placements or periodic launches.
bool is_held(const State& state, const model::Job& job);

/// The `status_description` of an imported node until its client registers here.
inline constexpr std::string_view node_not_moved = "Its client has not moved to this cluster yet";
/// The `client_description` of an allocation that was not terminal when it was imported. Such allocations are marked
/// lost in this cluster.
inline constexpr std::string_view alloc_not_moved = "It was running in the cluster that this one was imported from";

/// Whether the allocation may still be running in the old cluster. If so, its workload identities remain valid.
bool may_run_elsewhere(const State& state, const model::Allocation& alloc);

}  // namespace core::state
