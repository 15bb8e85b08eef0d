// Converts the `keyring` blocks and their environment variables to the providers that wrap root keys.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "agent/config/validate.hpp"
#include "core/keyring/provider.hpp"

namespace agent::config {

/// Returns an environment variable, or "" if it is not set.
using Variables = std::function<std::string(const std::string& name)>;
std::string variable_of_process(const std::string& name);

/// Adds the mistakes in the blocks of a server.
void check_keyring(const AgentConfig& config, const Variables& variables, Problems& out);

/// Returns the providers, without inactive blocks that are incomplete. Reads the tokens that are given as `file://PATH`
/// or `env://NAME`.
std::expected<std::vector<core::keyring::Provider>, std::string> keyring_providers(const AgentConfig& config,
                                                                                   const Variables& variables);

}  // namespace agent::config
