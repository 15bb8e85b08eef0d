// Allocations whose node is away for a while: how long they are waited for, and who stays when it comes back
// (server-internals.md §14, the disconnect block).
#pragma once

#include <optional>

#include "core/base/time.hpp"
#include "core/model/allocation.hpp"
#include "core/model/node.hpp"

namespace core::scheduler {

/// For how long an allocation of the group may be away before it is lost; nothing: it is lost with its node.
std::optional<Duration> lost_after(const model::TaskGroup& group);
/// How long after it last heard from the servers a client has ended the group's tasks by itself
/// (`stop_on_client_after`); nothing: it lets them run.
std::optional<Duration> client_stop_time(const model::TaskGroup& group);
/// Whether another one takes its place meanwhile.
bool replaces_the_away(const model::TaskGroup& group);
/// When the servers lost sight of it, if they did and have not decided since about its return.
std::optional<WallTime> away_since(const model::Allocation& alloc);
/// When the servers gave up waiting for the heartbeat of a node that is down or disconnected.
WallTime silent_since(const model::Node& node);
/// It is back, and what took its place runs the same version: whether the latter stays.
bool keeps_replacement(const model::TaskGroup& group, const model::Allocation& original,
                       const model::Allocation& replacement);

}  // namespace core::scheduler
