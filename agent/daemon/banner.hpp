// Prints the agent's startup banner. If `log_json` is set, the banner is printed as JSON.
#pragma once

#include <string>

#include "agent/config/addresses.hpp"

namespace agent::daemon {

/// Prints "==> text", or a JSON log line if `log_json` is set.
void announce(const config::AgentConfig& config, const std::string& text);
void print_banner(const config::AgentConfig& config, const config::Addresses& addresses);

}  // namespace agent::daemon
