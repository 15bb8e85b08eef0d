// Compares two agent configurations.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/config.hpp"

namespace agent::config {

/// Returns the keys, such as "server.heartbeat_grace", that differ between `running` and `read`. Omits settings that
/// SIGHUP reloads (see reloaded() in core_config.hpp).
std::vector<std::string> changes_for_restart(const AgentConfig& running, const AgentConfig& read);

/// Returns the keys of the settings that SIGHUP reloads.
std::span<const std::string_view> reloadable_settings();

/// Returns `running` with the reloadable settings taken from `read`.
AgentConfig after_reload(AgentConfig running, const AgentConfig& read);

}  // namespace agent::config
