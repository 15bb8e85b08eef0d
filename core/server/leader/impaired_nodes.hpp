// What the leader does for a client that cannot work as usual (core/client/node/disk_watch.hpp, servers/stranded.hpp).
#pragma once

#include <optional>

#include "core/base/rng.hpp"
#include "core/state/command.hpp"
#include "core/state/state.hpp"
#include "core/wire/rpc/messages.hpp"

namespace core::server {

/// Marks the report's stranded allocations for migration, so that no reschedule policy delays or refuses their
/// replacements. Returns nullopt if none is left to mark.
std::optional<state::UpdateDesiredTransition> command_to_move_stranded(const state::State& state,
                                                                       const wire::rpc::AllocsUpdate& report, Now now,
                                                                       Rng& rng);

/// Whether a report contradicts the end of an allocation. A client that could not store the end forgets it in a
/// restart.
bool undoes_end(const model::Allocation& stored, const model::Allocation& report);

}  // namespace core::server
