// What differs between two configurations.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/config.hpp"

namespace agent::config {

/// The settings that are others in `read` than in `running`, as files write them ("server.heartbeat_grace"), but for
/// those that a running agent takes up after SIGHUP (core_config.hpp, reloaded()).
std::vector<std::string> changes_for_restart(const AgentConfig& running, const AgentConfig& read);

/// The latter.
std::span<const std::string_view> reloadable_settings();

/// What is in force after a reload: these settings as they were read, and the others as they were.
AgentConfig after_reload(AgentConfig running, const AgentConfig& read);

}  // namespace agent::config
