// What an agent prints before its log begins. With `log_json` these lines are JSON, too.
#pragma once

#include <string>

#include "agent/config/addresses.hpp"

namespace agent::daemon {

/// "==> text".
void announce(const config::AgentConfig& config, const std::string& text);
void print_banner(const config::AgentConfig& config, const config::Addresses& addresses);

}  // namespace agent::daemon
