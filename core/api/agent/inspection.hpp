// Routes that look into one agent: profiles, the host report, and its stored logs. The folder's own.
#pragma once

#include <optional>

#include "core/api/call.hpp"

namespace core::api {

/// Where a request has to go by its `node_id` or `server_id`; nothing: this agent is meant.
std::optional<Outcome> other_agent(const Call& call);

Outcome agent_profile(Call& call);
Outcome agent_host(Call& call);
Outcome agent_export_logs(Call& call);

}  // namespace core::api
