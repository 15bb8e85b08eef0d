// The `disconnect` block: how long to wait for allocations on a disconnected node, and which allocation to keep when
// the node reconnects.
#pragma once

#include <optional>

#include "core/base/time.hpp"
#include "core/model/allocation.hpp"
#include "core/model/node.hpp"

namespace core::scheduler {

/// How long an allocation may be disconnected before it is lost. Returns nullopt if it is lost as soon as its node is
/// down.
std::optional<Duration> lost_after(const model::TaskGroup& group);
/// The time after the last server contact by which a client has stopped the group's tasks (`stop_on_client_after`).
/// Returns nullopt if they keep running.
std::optional<Duration> client_stop_time(const model::TaskGroup& group);
/// Whether disconnected allocations are replaced.
bool replaces_the_away(const model::TaskGroup& group);
/// Returns when the allocation became disconnected, or nullopt if it never did or the scheduler has already handled its
/// reconnection.
std::optional<WallTime> away_since(const model::Allocation& alloc);
/// When the heartbeat of a down or disconnected node timed out.
WallTime silent_since(const model::Node& node);
/// Whether to keep the replacement instead of a reconnected original that has the same job version.
bool keeps_replacement(const model::TaskGroup& group, const model::Allocation& original,
                       const model::Allocation& replacement);

}  // namespace core::scheduler
