// Defines the `consul` block of the agent configuration.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "agent/config/blocks/vault.hpp"
#include "core/base/time.hpp"

namespace agent::config {

using core::Duration;
using namespace std::chrono_literals;

/// Settings for the local Consul agent. Unset values fall back to environment variables (see consul.hpp).
struct ConsulConfig {
  std::string name = "default";
  std::string address;
  std::string grpc_address;
  Duration timeout = 5s;
  std::string token;
  std::string auth;
  std::optional<bool> ssl;
  std::optional<bool> verify_ssl;
  std::optional<bool> share_ssl;
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  std::string grpc_ca_file;
  std::string namespace_;
  bool auto_advertise = true;
  bool checks_use_advertise = false;
  bool server_auto_join = true;
  bool client_auto_join = true;
  std::string server_service_name = "nomad";
  std::string server_http_check_name = "Nomad Server HTTP Check";
  std::string server_rpc_check_name = "Nomad Server RPC Check";
  std::string server_serf_check_name = "Nomad Server Serf Check";
  std::int32_t server_failures_before_warning = 0;
  std::int32_t server_failures_before_critical = 0;
  std::string client_service_name = "nomad-client";
  std::string client_http_check_name = "Nomad Client HTTP Check";
  std::int32_t client_failures_before_warning = 0;
  std::int32_t client_failures_before_critical = 0;
  std::vector<std::string> tags;
  bool allow_unauthenticated = true;
  std::string service_auth_method = "nomad-workloads";
  std::string task_auth_method = "nomad-workloads";
  VaultIdentity service_identity;  // Consul identity blocks have the same keys as Vault's
  VaultIdentity task_identity;
};
BOOST_DESCRIBE_STRUCT(ConsulConfig, (),
                      (name, address, grpc_address, timeout, token, auth, ssl, verify_ssl, share_ssl, ca_file,
                       cert_file, key_file, grpc_ca_file, namespace_, auto_advertise, checks_use_advertise,
                       server_auto_join, client_auto_join, server_service_name, server_http_check_name,
                       server_rpc_check_name, server_serf_check_name, server_failures_before_warning,
                       server_failures_before_critical, client_service_name, client_http_check_name,
                       client_failures_before_warning, client_failures_before_critical, tags, allow_unauthenticated,
                       service_auth_method, task_auth_method, service_identity, task_identity))

}  // namespace agent::config
