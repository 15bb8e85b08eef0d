// The event stream as text.
#pragma once

#include <string>

#include "core/api/api.hpp"
#include "core/server/event_log.hpp"

namespace core::api {

/// Whether those rights are enough for what is asked for. Whoever names a topic that there is nothing of for them is
/// told so; "*" is what there is.
bool may_follow(const FollowEvents& wanted);

/// A line of JSON with those of the changes that are wanted, or one for each updated evaluation; empty when none is.
std::string line_of(const server::Changes& changes, const FollowEvents& wanted);

}  // namespace core::api
