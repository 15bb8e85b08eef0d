// Lets the commands that convert archives of HashiCorp's Nomad reach Vault's transit engine, which may wrap the root
// keys in them.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/cli/call.hpp"
#include "agent/config/config.hpp"
#include "core/migration/key_service.hpp"

namespace agent::cli {

/// Adds -keyring-config, which names a server's configuration files.
void add_keyring_flag(Call& call, std::vector<std::string>& paths);

/// Returns the providers of the `keyring` blocks in these files or this configuration. The result refers to `call`.
std::expected<core::migration::KeyService, std::string> key_service_of(Call& call,
                                                                       const std::vector<std::string>& paths);
std::expected<core::migration::KeyService, std::string> key_service_of(Call& call, const config::AgentConfig& config);

}  // namespace agent::cli
