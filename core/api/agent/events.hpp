// Authorizes and formats the event stream.
#pragma once

#include <string>

#include "core/api/api.hpp"
#include "core/server/requests/event_log.hpp"

namespace core::api {

/// Returns true if the caller may subscribe to every requested topic. A subscription to "*" receives only the events
/// that the caller may read.
bool may_follow(const FollowEvents& wanted);

/// Returns the changes that the subscriber has asked for and may see.
server::Changes wanted_of(const server::Changes& changes, const FollowEvents& wanted);

/// Formats the matching changes as one line of JSON, or one line per updated evaluation. Returns an empty string if
/// none match.
std::string line_of(const server::Changes& changes, const FollowEvents& wanted);

}  // namespace core::api
