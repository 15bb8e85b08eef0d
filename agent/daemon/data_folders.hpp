// Tells whose state a data directory holds: ours, that of HashiCorp's Nomad, or an adoption from it.
#pragma once

#include <expected>
#include <string>

#include "agent/config/config.hpp"
#include "core/adoption/machine.hpp"

namespace agent::daemon {

/// Requires a `data_dir`.
core::adoption::Folders folders_of(const config::AgentConfig& config);

/// Changes nothing. An error names the file that could not be read.
std::expected<core::adoption::Contents, std::string> read_contents(const core::adoption::Folders& folders);

/// Returns why the agent must not start on its data directory, or "".
std::string refusal_of_folders(const config::AgentConfig& config);

}  // namespace agent::daemon
