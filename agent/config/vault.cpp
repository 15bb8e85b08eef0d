#include "agent/config/vault.hpp"

#include <string_view>

#include <fmt/format.h>

#include "agent/config/flags.hpp"
#include "core/describe/compare.hpp"
#include "core/template/unicode.hpp"

namespace agent::config {
namespace {

constexpr std::string_view socket_scheme = "unix://";

// An address without a scheme uses HTTPS, like Vault's default address.
std::string url_of(const VaultConfig& vault) {
  const std::size_t scheme = vault.address.find("://");
  if (scheme == std::string::npos) return vault.address.empty() ? "" : "https://" + vault.address;
  return core::templates::lower(vault.address.substr(0, scheme)) + vault.address.substr(scheme);
}

bool is_url(std::string_view address) {
  if (address.starts_with(socket_scheme)) return address.size() > socket_scheme.size();
  const std::string_view rest = address.substr(std::min(address.size(), address.find("://") + 3));
  const bool has_scheme = address.starts_with("http://") || address.starts_with("https://");
  return has_scheme && !rest.empty() && !rest.starts_with('/') && rest.find_first_of(" {}?#\"") == rest.npos;
}

// The cluster name becomes part of node attribute names and identity names.
bool is_name(std::string_view name) {
  constexpr std::size_t longest = 128;
  return !name.empty() && name.size() <= longest &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") == name.npos;
}

}  // namespace

void check_vaults(const AgentConfig& config, std::vector<std::string>& out) {
  for (const VaultConfig& vault : config.vault) {
    if (!vault.enabled.value_or(false)) continue;
    if (!is_name(vault.name))
      out.push_back(fmt::format("vault.name: \"{}\" may contain only letters, digits, '-' and '_'", vault.name));
    if (!has_vault_url(vault))
      out.push_back(
          fmt::format("vault.address: \"{}\" is not a URL such as https://vault.example.com:8200", vault.address));
  }
}

bool has_vault_url(const VaultConfig& vault) { return is_url(url_of(vault)); }

core::vault::Config vault_connection(const VaultConfig& vault) {
  core::vault::Config to;
  to.url = url_of(vault);
  if (to.url.starts_with(socket_scheme)) {
    to.unix_socket = to.url.substr(socket_scheme.size());
    to.url = "http://localhost";
  }
  while (to.url.ends_with('/')) to.url.pop_back();
  to.name_space = vault.namespace_;
  to.auth_path = vault.jwt_auth_backend_path;
  to.role = vault.create_from_role;
  to.tls = {.ca_file = vault.ca_file,
            .ca_path = vault.ca_path,
            .cert_file = vault.cert_file,
            .key_file = vault.key_file,
            .server_name = vault.tls_server_name,
            .skip_verify = vault.tls_skip_verify.value_or(false),
            .ca_pem = {}};
  return to;
}

std::expected<core::vault::Config, std::string> vault_connection_with(VaultConfig vault, const Variables& variables) {
  const std::string agent = variables("VAULT_AGENT_ADDR");
  if (!agent.empty()) vault.address = agent;
  if (!has_vault_url(vault))
    return std::unexpected(fmt::format("{} \"{}\" is not a URL such as https://vault.example.com:8200",
                                       agent.empty() ? "address" : "VAULT_AGENT_ADDR", vault.address));
  if (!vault.tls_skip_verify) vault.tls_skip_verify = parse_bool(variables("VAULT_SKIP_VERIFY"));
  core::vault::Config to = vault_connection(vault);
  if (to.tls.ca_file.empty() && to.tls.ca_path.empty()) {
    to.tls.ca_file = variables("VAULT_CACERT");
    if (to.tls.ca_file.empty()) to.tls.ca_pem = variables("VAULT_CACERT_BYTES");
    if (to.tls.ca_pem.empty()) to.tls.ca_path = variables("VAULT_CAPATH");
  }
  if (to.tls.cert_file.empty()) to.tls.cert_file = variables("VAULT_CLIENT_CERT");
  if (to.tls.key_file.empty()) to.tls.key_file = variables("VAULT_CLIENT_KEY");
  if (to.tls.server_name.empty()) to.tls.server_name = variables("VAULT_TLS_SERVER_NAME");
  return to;
}

std::map<std::string, core::vault::Config> vaults_of_client(const AgentConfig& config) {
  std::map<std::string, core::vault::Config> out;
  for (const VaultConfig& vault : config.vault)
    if (vault.enabled.value_or(false)) out[vault.name] = vault_connection(vault);
  return out;
}

core::jobspec::VaultClusters vaults_of_server(const AgentConfig& config) {
  core::jobspec::VaultClusters out;
  for (const VaultConfig& vault : config.vault) {
    if (!vault.enabled.value_or(false)) continue;
    auto& identity = out[vault.name].default_identity;
    const VaultIdentity& wanted = vault.default_identity;
    if (core::describe::equal(wanted, VaultIdentity{})) continue;
    out[vault.name].extra_claims = wanted.extra_claims;
    identity.emplace();
    identity->audience = wanted.aud;
    identity->env = wanted.env;
    identity->file = wanted.file;
    identity->filepath = wanted.filepath;
    identity->ttl = wanted.ttl;
  }
  return out;
}

}  // namespace agent::config
