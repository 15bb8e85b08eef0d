// Validates the `vault` blocks and converts them to core settings. Clients use the settings to get Vault tokens for
// tasks. Servers use them to add identities to jobs.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "agent/config/keyring.hpp"
#include "core/jobspec/vault.hpp"
#include "core/vault/config.hpp"

namespace agent::config {

/// Appends the blocks' validation errors to `out`.
void check_vaults(const AgentConfig& config, std::vector<std::string>& out);

bool has_vault_url(const VaultConfig& vault);
core::vault::Config vault_connection(const VaultConfig& vault);
/// The same with the variables that Vault's own library reads. They fill what the block leaves unset, but
/// VAULT_AGENT_ADDR replaces its address.
std::expected<core::vault::Config, std::string> vault_connection_with(VaultConfig vault, const Variables& variables);

// These functions return the settings of the enabled `vault` blocks, keyed by cluster name.
std::map<std::string, core::vault::Config> vaults_of_client(const AgentConfig& config);
core::jobspec::VaultClusters vaults_of_server(const AgentConfig& config);

}  // namespace agent::config
