#include "agent/config/managed.hpp"

#include <fmt/format.h>
#include "agent/config/text_files.hpp"
#include "core/trust/credentials.hpp"

namespace agent::config {

std::string conflict_with_managed(const AgentConfig& config) {
  if (!config.server.authoritative_region.empty() && config.server.authoritative_region != config.region)
    return "a managed cluster cannot federate with other regions: remove server.authoritative_region";
  if (!config.tls.ca_file.empty() || !config.tls.cert_file.empty() || !config.tls.key_file.empty() ||
      config.tls.verify_https_client || config.tls.rpc_upgrade_mode)
    return "a managed cluster issues its own certificates: remove tls.ca_file, cert_file, key_file, "
           "verify_https_client and rpc_upgrade_mode";
  return "";
}

std::string add_managed_settings(AgentConfig& config) {
  namespace trust = core::trust;
  const std::string folder = fmt::format("{}/{}/", config.data_dir, trust::folder);
  const auto text = read_small_file(folder + trust::credentials_file);
  const auto own = trust::parse_credentials(text.value_or(""));
  if (!own)
    return fmt::format("{}. With `managed = true` the agent needs that file, which `nomad cluster join` writes",
                       text ? folder + trust::credentials_file + " is damaged" : text.error());
  config.region = own->region;
  if (std::string why = conflict_with_managed(config); !why.empty()) return why;
  config.credentials = *text;
  config.name = own->name;
  config.acl.enabled = config.tls.http = config.tls.rpc = config.tls.verify_server_hostname = true;
  config.tls.ca_file = folder + trust::authorities_file;
  config.tls.cert_file = folder + trust::certificate_file;
  config.tls.key_file = folder + trust::key_file;
  config.server.enabled = own->server;
  // A server that has lost its state must wait for the others, and never found a second cluster.
  config.server.bootstrap_expect = 0;
  if (!own->server) return "";
  const auto key = read_token_file(folder + trust::gossip_key_file);
  config.server.encrypt = key.value_or("");
  return key ? "" : key.error();
}

}  // namespace agent::config
