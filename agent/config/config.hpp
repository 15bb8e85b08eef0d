// What an agent is configured with (agent-config.md §3-7). Every value's default is its member's.
//
// Fields have the names the files use. Keys of features that this version does not have: idle_settings.hpp.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/json/value.hpp>

#include "agent/config/blocks/audit.hpp"
#include "agent/config/blocks/client.hpp"
#include "agent/config/blocks/consul.hpp"
#include "agent/config/blocks/keyring.hpp"
#include "agent/config/blocks/server.hpp"
#include "agent/config/blocks/telemetry.hpp"
#include "agent/config/blocks/ui.hpp"
#include "agent/config/blocks/vault.hpp"
#include "core/base/time.hpp"
#include "core/describe/type.hpp"

namespace core::trust {
struct Start;
}  // namespace core::trust

namespace agent::config {

using core::Duration;
using namespace std::chrono_literals;

/// Ports of the three listeners; 0 lets the system choose.
struct Ports {
  std::int32_t http = 4646;
  std::int32_t rpc = 4647;
  std::int32_t serf = 4648;
};
BOOST_DESCRIBE_STRUCT(Ports, (), (http, rpc, serf))

/// Of `addresses` and `advertise`: empty means not given.
struct ServiceAddresses {
  std::string http;
  std::string rpc;
  std::string serf;
};
BOOST_DESCRIBE_STRUCT(ServiceAddresses, (), (http, rpc, serf))

/// `plugin "raw_exec" { config { enabled = true } }`.
struct PluginConfig {
  std::vector<std::string> args;
  boost::json::value config;
  bool external = false;  // run the file in `plugin_dir`, although a built-in driver answers to this label
};
BOOST_DESCRIBE_STRUCT(PluginConfig, (), (args, config, external))

struct AclConfig {
  bool enabled = false;
  Duration token_ttl = 30s;
  Duration policy_ttl = 30s;
  Duration role_ttl = 30s;
  std::string replication_token;
  Duration token_min_expiration_ttl = 1min;
  Duration token_max_expiration_ttl = 24h;
};
BOOST_DESCRIBE_STRUCT(AclConfig, (),
                      (enabled, token_ttl, policy_ttl, role_ttl, replication_token, token_min_expiration_ttl,
                       token_max_expiration_ttl))

struct AutopilotConfig {
  bool cleanup_dead_servers = true;
  Duration last_contact_threshold = 200ms;
  std::int64_t max_trailing_logs = 250;
  std::int64_t min_quorum = 0;
  Duration server_stabilization_time = 10s;
  bool enable_redundancy_zones = false;
  bool disable_upgrade_migration = false;
  bool enable_custom_upgrades = false;
};
BOOST_DESCRIBE_STRUCT(AutopilotConfig, (),
                      (cleanup_dead_servers, last_contact_threshold, max_trailing_logs, min_quorum,
                       server_stabilization_time, enable_redundancy_zones, disable_upgrade_migration,
                       enable_custom_upgrades))

struct TlsConfig {
  bool http = false;
  bool rpc = false;
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  bool verify_server_hostname = false;
  bool verify_https_client = false;
  bool rpc_upgrade_mode = false;
  std::string tls_cipher_suites;
  std::string tls_min_version = "tls12";
  bool tls_prefer_server_cipher_suites = false;
};
BOOST_DESCRIBE_STRUCT(TlsConfig, (),
                      (http, rpc, ca_file, cert_file, key_file, verify_server_hostname, verify_https_client,
                       rpc_upgrade_mode, tls_cipher_suites, tls_min_version, tls_prefer_server_cipher_suites))

/// Connections a client address may hold, and how long a handshake may take; 0: no limit.
struct Limits {
  Duration https_handshake_timeout = 5s;
  std::optional<std::int32_t> http_max_conns_per_client;  // default 100
  std::int32_t http_max_requests_per_second = 0;
  std::optional<Duration> rpc_handshake_timeout;         // default 5s
  std::optional<std::int32_t> rpc_max_conns_per_client;  // default 100
};
BOOST_DESCRIBE_STRUCT(Limits, (),
                      (https_handshake_timeout, http_max_conns_per_client, http_max_requests_per_second,
                       rpc_handshake_timeout, rpc_max_conns_per_client))

struct AgentConfig {
  std::string region = "global";
  std::string datacenter = "dc1";
  std::string name;  // default: the host's
  std::string data_dir;
  std::string plugin_dir;
  std::string bind_addr = "0.0.0.0";
  std::string log_level = "INFO";
  bool log_json = false;
  bool log_include_location = false;
  std::string log_file;
  Duration log_rotate_duration = 24h;
  std::int64_t log_rotate_bytes = 0;
  std::int64_t log_rotate_max_files = 0;  // 0: all are kept
  bool enable_syslog = false;
  std::string syslog_facility = "LOCAL0";
  bool enable_debug = false;
  bool leave_on_interrupt = false;
  bool leave_on_terminate = false;
  bool disable_update_check = false;
  bool disable_anonymous_signature = false;
  std::map<std::string, std::string> http_api_response_headers;
  Ports ports;
  ServiceAddresses addresses;
  ServiceAddresses advertise;
  ServerConfig server;
  ClientConfig client;
  std::map<std::string, PluginConfig> plugin;
  AclConfig acl;
  AutopilotConfig autopilot;
  TlsConfig tls;
  TelemetryConfig telemetry;
  Limits limits;
  ConsulConfig consul;
  std::vector<VaultConfig> vault;  // by their names
  UiConfig ui;
  boost::json::value audit;  // always null: the block is `audit_`
  boost::json::value sentinel;

  /// Not a key: the agent of `-dev`.
  bool dev_mode = false;
  std::map<std::string, KeyringBlock> keyring;  // by provider ID: the label, and ".NAME" if the block has a name
  AuditConfig audit_{};
  bool managed = false;
  std::string credentials{};                                  // not a key, and not described: see managed.hpp
  std::string listen_on{};                                    // "advertised" or "all"; see cluster_network.hpp
  std::shared_ptr<const core::trust::Start> managed_start{};  // like `credentials`
};
BOOST_DESCRIBE_STRUCT(AgentConfig, (),
                      (region, datacenter, name, data_dir, plugin_dir, bind_addr, log_level, log_json,
                       log_include_location, log_file, log_rotate_duration, log_rotate_bytes, log_rotate_max_files,
                       enable_syslog, syslog_facility, enable_debug, leave_on_interrupt, leave_on_terminate,
                       disable_update_check, disable_anonymous_signature, http_api_response_headers, ports, addresses,
                       advertise, server, client, plugin, acl, autopilot, tls, telemetry, limits, consul, vault, ui,
                       sentinel, dev_mode, keyring, audit_, managed, listen_on))

}  // namespace agent::config

// As Nomad's API shows them.
namespace core::describe {
template <>
struct JsonRules<::agent::config::AgentConfig> {
  static constexpr std::array rules{JsonRule{"vault", "Vaults"}, JsonRule{"ui", "UI"}};
};
}  // namespace core::describe

namespace agent::config {

/// The configuration `-dev` starts from (agent-config.md §9).
AgentConfig dev_config();

/// Start and retry addresses of a server, in either form they are written.
ServerJoin server_join(const ServerConfig& server);

}  // namespace agent::config
