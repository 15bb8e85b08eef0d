// The pure agent: a server, a client or both, and the API in front of them. Events in, effects out; one
// deadline. Everything it decides comes from its configuration, its seed and the events it was given.
//
// A shell calls handle() with each event, carries the effects out in order, and sends Woken when deadline() has come.
// The first event starts the agent, and world::Exited is its last word. Tokens in effects are tickets of one table:
// they are never used twice, and say nothing about who asked. An answer that nobody waits for any more is ignored.
//
// agent.cpp has the list of its parts; README.md tells how they fit together.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/api/acl/acl_settings.hpp"
#include "core/client/client.hpp"
#include "core/consul/registration.hpp"
#include "core/jobspec/consul.hpp"
#include "core/jobspec/vault.hpp"
#include "core/server/server.hpp"
#include "core/telemetry/config.hpp"
#include "core/world/machine.hpp"

namespace core::api {
class View;
}

namespace core::agent {

/// The Consul beside an agent.
struct ConsulSettings {
  consul::Config agent;
  std::vector<consul::Registration> services;  // the agent's own
  bool auto_join = false;                      // others are found by `server_service`
  std::string server_service = "nomad";
};
BOOST_DESCRIBE_STRUCT(ConsulSettings, (), (agent, services, auto_join, server_service))

struct BackupSettings {
  Duration interval = 12h;
  std::uint32_t retain = 14;
  /// Copies a backup off the machine, and gets its path as one more argument. Empty: nothing is copied.
  std::vector<std::string> copy_command{};
  Duration copy_timeout = 30min;
  std::string data_dir{};  // as that command sees it
};
BOOST_DESCRIBE_STRUCT(BackupSettings, (), (interval, retain, copy_command, copy_timeout, data_dir))

/// Records that match a glob of each list are left out.
struct AuditFilter {
  std::vector<std::string> endpoints;
  std::vector<std::string> stages;
  std::vector<std::string> operations;
};
BOOST_DESCRIBE_STRUCT(AuditFilter, (), (endpoints, stages, operations))

struct AuditSettings {
  bool enforced = true;
  std::string http_address;
  std::vector<AuditFilter> filters;
};
BOOST_DESCRIBE_STRUCT(AuditSettings, (), (enforced, http_address, filters))

struct Config {
  std::string node_name;
  std::string region = "global";
  std::string datacenter = "dc1";
  std::string version;
  bool dev = false;
  std::optional<server::Config> server;
  std::optional<client::Config> client;
  bool leave_on_interrupt = false;
  bool leave_on_terminate = false;
  world::LogLevel log_level = world::LogLevel::info;
  /// Servers to join by gossip, "host[:port]". `start_join` is tried once, and failing it ends the agent;
  /// `retry_join` is tried until it succeeds, or `retry_max` times (0: for ever).
  std::vector<std::string> start_join;
  std::vector<std::string> retry_join;
  Duration retry_interval = 30s;
  std::uint32_t retry_max = 0;
  /// The environment variables that cloud providers read. Empty unless `retry_join` has a discovery query.
  std::map<std::string, std::string> discovery_environment;
  /// How long whoever connects to the RPC port has to say who it is; zero: as long as it likes.
  Duration rpc_handshake_timeout = 5s;
  /// How RPC connections are protected; without it they are plain.
  world::RpcTls rpc_tls;
  /// Until when the certificate is valid that this agent shows; not set: it has none.
  WallTime certificate_ends{};
  /// See api::View::allowed_origin.
  std::string allowed_origin;
  /// The servers that a client talks to, "host[:port]".
  std::vector<std::string> client_servers;
  /// Whether the usage of a client's host, and of its tasks, is among its metrics.
  bool publish_node_metrics = false;
  bool publish_allocation_metrics = false;
  core::telemetry::Config telemetry;
  bool enable_debug = false;
  std::optional<ConsulSettings> consul;  // nothing: no Consul is asked
  jobspec::VaultClusters vaults;         // that the jobs of a server may use
  api::AclSettings acl;
  jobspec::ConsulIdentities consul_identities;  // that a server adds to jobs
  /// What /v1/agent/self shows as the configuration.
  boost::json::value shown;
  /// In a managed cluster, the stored trust::Credentials. Otherwise empty.
  std::string credentials{};
  std::optional<BackupSettings> backups{};  // of a server
  std::optional<AuditSettings> audit{};
  /// Until when the CA of this agent's certificate is valid; not set: there is none.
  WallTime ca_ends{};
  /// Why this machine's server is off: the text of its trust::superseded_file. Otherwise empty.
  std::string superseded{};
  /// A request for metrics from a public address needs a token.
  bool hides_metrics = false;
  /// In a managed cluster, the advertised IP address if it belongs on an interface, which it does not behind NAT.
  std::string interface_ip{};
  bool lacks_interface_ip = false;  // no interface has it at the start
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (node_name, region, datacenter, version, dev, server, client, leave_on_interrupt,
                       leave_on_terminate, log_level, start_join, retry_join, retry_interval, retry_max,
                       rpc_handshake_timeout, rpc_tls, certificate_ends, allowed_origin, client_servers,
                       publish_node_metrics, publish_allocation_metrics, telemetry, enable_debug, consul, vaults, acl,
                       shown, discovery_environment, consul_identities, credentials, backups, audit, ca_ends,
                       superseded, hides_metrics, interface_ip, lacks_interface_ip))

class Agent final : public world::Machine {
 public:
  /// `seed` decides every draw this agent will ever make.
  Agent(Config config, std::uint64_t seed);
  ~Agent() override;

  void handle(Now now, const world::Event& event, world::Effects& effects) override;
  Instant deadline() const override;
  std::uint64_t steps_on_loop() const override;
  world::Phase phase() const override;
  std::span<const world::StreamId> urgent_streams() const override;

  /// For reports and checkers; null where the agent has no such half.
  const server::Server* server() const;
  const client::Client* client() const;
  /// What the API reads, so that a checker can call api::route() without an event. It is valid until the next event.
  std::unique_ptr<const api::View> view(Now now) const;

 private:
  class Assembly;
  std::unique_ptr<Assembly> assembly_;
  std::uint64_t steps_on_loop_ = 0;
};

}  // namespace core::agent
