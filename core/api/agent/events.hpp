// Authorizes and formats the event stream.
#pragma once

#include <string>

#include "core/api/api.hpp"
#include "core/server/event_log.hpp"

namespace core::api {

/// Whether the caller's rights cover the subscription. Naming a topic without access to it is rejected; "*" selects the
/// topics that the caller may read.
bool may_follow(const FollowEvents& wanted);

/// Formats the matching changes as one line of JSON, or one line per updated evaluation. Returns an empty string if
/// none match.
std::string line_of(const server::Changes& changes, const FollowEvents& wanted);

}  // namespace core::api
