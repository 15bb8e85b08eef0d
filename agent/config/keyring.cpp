#include "agent/config/keyring.hpp"

#include <algorithm>
#include <cstdlib>
#include <initializer_list>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "agent/config/flags.hpp"
#include "agent/config/text_files.hpp"
#include "agent/config/vault.hpp"
#include "core/keyring/wrapping.hpp"

namespace agent::config {
namespace {

using core::keyring::Provider;

std::string first_set(std::initializer_list<std::string> values) {
  const auto* const found = std::ranges::find_if(values, [](const std::string& one) { return !one.empty(); });
  return found != values.end() ? *found : "";
}

std::string kind_of_provider(const std::string& id) { return id.substr(0, id.find('.')); }

// The block's settings come first, then those of the default `vault` block, then Vault's usual variables.
VaultConfig transit_connection(const AgentConfig& config, const KeyringBlock& block, const Variables& variables) {
  const auto found = std::ranges::find(config.vault, "default", &VaultConfig::name);
  VaultConfig out = found != config.vault.end() ? *found : VaultConfig{};
  const std::string usual = VaultConfig{}.address;
  out.address = first_set({block.address, out.address != usual ? out.address : "", variables("VAULT_ADDR"), usual});
  out.token = first_set({block.token, out.token, variables("VAULT_TOKEN")});
  out.namespace_ = first_set({variables("VAULT_NAMESPACE"), block.namespace_});
  if (!block.tls_ca_cert.empty() || !block.tls_ca_path.empty()) {
    out.ca_file = block.tls_ca_cert;
    out.ca_path = block.tls_ca_path;
  }
  out.cert_file = first_set({block.tls_client_cert, out.cert_file});
  out.key_file = first_set({block.tls_client_key, out.key_file});
  out.tls_server_name = first_set({block.tls_server_name, out.tls_server_name});
  if (block.tls_skip_verify) out.tls_skip_verify = block.tls_skip_verify;
  return out;
}

// The error completes "keyring.ID: ". As in Nomad, the variables of the transit engine override the block.
std::expected<Provider, std::string> provider_of_block(const AgentConfig& config, const std::string& id,
                                                       const Variables& variables) {
  const KeyringBlock& block = config.keyring.at(id);
  Provider out;
  out.kind = kind_of_provider(id);
  out.id = id;
  out.active = block.active.value_or(false);
  if (out.kind == core::keyring::aead_provider) return out;
  if (out.kind != core::keyring::transit_provider) return std::unexpected("this provider is not supported");
  const VaultConfig connection = transit_connection(config, block, variables);
  auto vault = vault_connection_with(connection, variables);
  if (!vault) return std::unexpected(vault.error());
  if (vault->tls.cert_file.empty() != vault->tls.key_file.empty())
    return std::unexpected("tls_client_cert and tls_client_key must be set together");
  out.vault = std::move(*vault);
  out.token = connection.token;
  out.mount_path = first_set(
      {variables("TRANSIT_WRAPPER_MOUNT_PATH"), variables("VAULT_TRANSIT_SEAL_MOUNT_PATH"), block.mount_path});
  if (out.mount_path.empty()) return std::unexpected("mount_path is required");
  out.key_name =
      first_set({variables("TRANSIT_WRAPPER_KEY_NAME"), variables("VAULT_TRANSIT_SEAL_KEY_NAME"), block.key_name});
  if (out.key_name.empty()) return std::unexpected("key_name is required");
  const std::string disables =
      first_set({variables("TRANSIT_WRAPPER_DISABLE_RENEWAL"), variables("VAULT_TRANSIT_SEAL_DISABLE_RENEWAL")});
  if (!disables.empty() && !parse_bool(disables))
    return std::unexpected(fmt::format("VAULT_TRANSIT_SEAL_DISABLE_RENEWAL: \"{}\" is not a boolean", disables));
  out.renews_token = !(disables.empty() ? block.disable_renewal.value_or(false) : *parse_bool(disables));
  return out;
}

std::expected<std::string, std::string> resolved_token(const std::string& given, const Variables& variables) {
  constexpr std::string_view file = "file://", variable = "env://";
  if (given.starts_with(file)) return read_token_file(given.substr(file.size()));
  if (!given.starts_with(variable)) return given;
  std::string value = variables(given.substr(variable.size()));
  if (value.empty()) return std::unexpected(given.substr(variable.size()) + " is not set");
  return value;
}

}  // namespace

std::string variable_of_process(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value != nullptr ? value : "";
}

void check_keyring(const AgentConfig& config, const Variables& variables, Problems& out) {
  if (!config.server.enabled) return;
  std::size_t active = 0;
  bool is_undecided = false;
  for (const auto& [id, block] : config.keyring) {
    active += block.active == true ? 1 : 0;
    is_undecided = is_undecided || (!block.active && kind_of_provider(id) != core::keyring::aead_provider);
    const auto provider = provider_of_block(config, id, variables);
    if (provider) continue;
    if (block.active == true)
      out.errors.push_back(fmt::format("keyring.{}: {}", id, provider.error()));
    else
      out.warnings.push_back(fmt::format("WARNING: keyring.{} has no effect: {}", id, provider.error()));
  }
  if (active > 1) out.errors.emplace_back("keyring: only one block can be active");
  // Otherwise a forgotten `active` would leave the keys unprotected.
  if (active == 0 && is_undecided) out.errors.emplace_back("keyring: no block is active: set active = true in one");
}

std::expected<std::vector<Provider>, std::string> keyring_providers(const AgentConfig& config,
                                                                    const Variables& variables) {
  std::vector<Provider> out;
  for (const auto& [id, block] : config.keyring) {
    auto provider = provider_of_block(config, id, variables);
    if (!provider && block.active != true) continue;
    if (!provider) return std::unexpected(fmt::format("keyring.{}: {}", id, provider.error()));
    auto token = resolved_token(provider->token, variables);
    if (!token) return std::unexpected(fmt::format("keyring.{}: token: {}", id, token.error()));
    provider->token = std::move(*token);
    out.push_back(std::move(*provider));
  }
  return out;
}

}  // namespace agent::config
