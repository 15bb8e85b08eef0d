// The settings that `managed = true` takes from the machine's credentials in the data directory.
#pragma once

#include "agent/config/config.hpp"

namespace agent::config {

/// Returns why these settings cannot be part of a managed cluster, or "".
std::string conflict_with_managed(const AgentConfig& config);
/// Sets the name, role, region, TLS, ACLs and gossip key. Returns an error, or "".
std::string add_managed_settings(AgentConfig& config);

}  // namespace agent::config
