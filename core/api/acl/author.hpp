// Names the caller in a command, for the history of changes.
#pragma once

#include "core/api/call.hpp"

namespace core::api {

/// Sets the author of the outcome's command, if it has that field and the cluster keeps a history of such commands.
/// Only a login names its author itself.
void set_author(const Call& call, Outcome& outcome);

}  // namespace core::api
