// The route that sends a test message to the problem webhook, and a heartbeat. Internal to this folder.
#pragma once

#include "core/api/call.hpp"

namespace core::api {

Outcome webhook_test(Call& call);

}  // namespace core::api
