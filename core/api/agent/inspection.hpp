// Routes that inspect one agent: profiles, the host report and stored logs. Internal to this folder.
#pragma once

#include <optional>

#include "core/api/call.hpp"

namespace core::api {

/// Forwards the request according to `node_id` or `server_id`. Returns nullopt if it is for this agent.
std::optional<Outcome> other_agent(const Call& call);

Outcome agent_profile(Call& call);
Outcome agent_host(Call& call);
Outcome agent_export_logs(Call& call);

}  // namespace core::api
