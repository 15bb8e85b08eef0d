// The `plugin` blocks: which of them configure built-in drivers, and which name programs in `plugin_dir`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "core/plugins/plugins.hpp"

namespace agent::config {

/// Returns the settings for external plugins. `config` has been validated.
core::plugins::Settings plugin_settings(const AgentConfig& config, const std::string& alloc_dir);

/// Records where each program's block stands. `places`: see FileNotes.
void add_places(core::plugins::Settings& settings, const std::map<std::string, std::string>& places);

/// Looks at `plugin_dir` on this machine, and warns of blocks without a program and of programs without a block.
std::vector<std::string> plugin_warnings(const AgentConfig& config, const std::map<std::string, std::string>& places);

}  // namespace agent::config
