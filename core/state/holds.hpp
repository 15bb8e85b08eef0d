// What keeps work from running twice while a cluster moves from HashiCorp's Nomad: jobs that are held, and allocations
// that were left running there.
#pragma once

#include <string_view>

#include "core/state/state.hpp"

namespace core::state {

/// Nothing of a held job is placed or launched (HoldJob).
bool is_held(const State& state, const model::Job& job);

/// The `status_description` of an imported node until its client registers here.
inline constexpr std::string_view node_not_moved = "Its client has not moved to this cluster yet";
/// The `client_description` of an allocation that had not ended when it was imported. It is lost here.
inline constexpr std::string_view alloc_not_moved = "It was running in the cluster that this one was imported from";

/// Its tasks may still run in the other cluster, so their identities are still good.
bool may_run_elsewhere(const State& state, const model::Allocation& alloc);

}  // namespace core::state
