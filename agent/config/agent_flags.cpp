#include "agent/config/agent_flags.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <concepts>
#include <cstdlib>
#include <type_traits>

#include <boost/json/array.hpp>

#include "agent/config/idle_settings.hpp"
#include "core/describe/text.hpp"

namespace agent::config {
namespace {

namespace json = boost::json;
using Result = std::expected<void, std::string>;

// The place of a key such as Server.ServerJoin.StartJoin, made on the way.
json::value& slot_at(Fragment& fragment, std::string_view path) {
  Fragment* at = &fragment;
  for (;;) {
    const auto dot = path.find('.');
    json::value& slot = (*at)[path.substr(0, dot)];
    if (dot == std::string_view::npos) return slot;
    if (!slot.is_object()) slot.emplace_object();
    at = &slot.get_object();
    path.remove_prefix(dot + 1);
  }
}

enum class Form { text, boolean, integer, duration, repeated, comma_list, pairs };

struct FlagKey {
  const char* name;
  std::string path;
  Form form;
  const char* value_name;
  const char* help;
};

std::string json_name_at(const core::describe::Type& type, std::ptrdiff_t offset) {
  const auto field = std::ranges::find(type.fields, static_cast<std::size_t>(offset), &core::describe::Field::offset);
  core::check(field != type.fields.end(), "the field that a flag sets is listed in its struct's description");
  return field->json_name;
}

auto member_for(std::type_identity<ServerConfig>) { return &AgentConfig::server; }
auto member_for(std::type_identity<ClientConfig>) { return &AgentConfig::client; }
auto member_for(std::type_identity<AclConfig>) { return &AgentConfig::acl; }
auto member_for(std::type_identity<ConsulConfig>) { return &AgentConfig::consul; }
auto member_for(std::type_identity<VaultConfig>) { return &AgentConfig::vault; }
auto member_for(std::type_identity<ServerJoin>) { return &ServerConfig::server_join; }

/// The key of a setting in a Fragment. Flags name their settings by member, so a flag without one does not compile.
template <class Block, class Value>
std::string path_of(Value Block::* member) {
  // A pointer to a data member is its offset, as in core/describe/type.hpp.
  const std::string name = json_name_at(core::describe::type_of<Block>(), std::bit_cast<std::ptrdiff_t>(member));
  if constexpr (std::same_as<Block, AgentConfig>)
    return name;
  else
    return path_of(member_for(std::type_identity<Block>{})) + '.' + name;
}

const std::vector<FlagKey>& flag_keys() {
  static const std::vector<FlagKey> keys{
      {"bind", path_of(&AgentConfig::bind_addr), Form::text, "addr",
       "Default address for HTTP, RPC and gossip to listen on."},
      {"data-dir", path_of(&AgentConfig::data_dir), Form::text, "path",
       "Absolute path of the directory for the agent's state."},
      {"plugin-dir", path_of(&AgentConfig::plugin_dir), Form::text, "path",
       "Directory of external task drivers and device plugins."},
      {"dc", path_of(&AgentConfig::datacenter), Form::text, "datacenter",
       "The datacenter of the agent. Default \"dc1\"."},
      {"region", path_of(&AgentConfig::region), Form::text, "region", "The region of the agent. Default \"global\"."},
      {"node", path_of(&AgentConfig::name), Form::text, "name", "The name of the agent. Default: the host's name."},
      {"log-level", path_of(&AgentConfig::log_level), Form::text, "level",
       "TRACE, DEBUG, INFO, WARN, ERROR or OFF. Default INFO (-dev: DEBUG)."},
      {"log-json", path_of(&AgentConfig::log_json), Form::boolean, "", "Write log lines as JSON."},
      {"log-include-location", path_of(&AgentConfig::log_include_location), Form::boolean, "",
       "Has no effect: log lines include the module name instead of the source location."},
      {"server", path_of(&ServerConfig::enabled), Form::boolean, "", "Run as a server."},
      {"client", path_of(&ClientConfig::enabled), Form::boolean, "", "Run as a client."},
      {"bootstrap-expect", path_of(&ServerConfig::bootstrap_expect), Form::integer, "number",
       "Number of servers to wait for before electing the first leader. Use 0 to join an existing cluster."},
      {"encrypt", path_of(&ServerConfig::encrypt), Form::text, "key", "The gossip encryption key, in base64."},
      {"raft-protocol", path_of(&ServerConfig::raft_protocol), Form::integer, "number",
       "Raft protocol version. Only 3 is supported."},
      {"rejoin", path_of(&ServerConfig::rejoin_after_leave), Form::boolean, "",
       "Rejoin the cluster at startup even if the server previously left it."},
      {"join", path_of(&ServerJoin::start_join), Form::repeated, "address",
       "Another server to join at startup. Can be repeated. This server exits if it cannot join any of them."},
      {"retry-join", path_of(&ServerJoin::retry_join), Form::repeated, "address",
       "Like -join, but retries, and also works on clients."},
      {"retry-max", path_of(&ServerJoin::retry_max), Form::integer, "number",
       "Maximum number of -retry-join retries, or 0 for no limit."},
      {"retry-interval", path_of(&ServerJoin::retry_interval), Form::duration, "duration",
       "Time between -retry-join attempts. Default 30s (-dev: 1s)."},
      {"state-dir", path_of(&ClientConfig::state_dir), Form::text, "path", "Directory for client state."},
      {"alloc-dir", path_of(&ClientConfig::alloc_dir), Form::text, "path", "Directory for allocation data."},
      {"alloc-mounts-dir", path_of(&ClientConfig::alloc_mounts_dir), Form::text, "path",
       "Directory in which external drivers such as exec2 find their tasks' directories."},
      {"host-volumes-dir", path_of(&ClientConfig::host_volumes_dir), Form::text, "path",
       "Directory for dynamic host volumes."},
      {"host-volume-plugin-dir", path_of(&ClientConfig::host_volume_plugin_dir), Form::text, "path",
       "Directory of host volume plugins."},
      {"preferred-address-family", path_of(&ClientConfig::preferred_address_family), Form::text, "family",
       "Preferred address family for task ports: ipv4 or ipv6."},
      {"node-class", path_of(&ClientConfig::node_class), Form::text, "class",
       "Node class, which jobs can use in constraints."},
      {"node-pool", path_of(&ClientConfig::node_pool), Form::text, "pool",
       "The pool the node belongs to. Default \"default\"."},
      {"servers", path_of(&ClientConfig::servers), Form::comma_list, "addresses",
       "Servers to register with, separated by commas."},
      {"client-intro-token", path_of(&ClientConfig::intro_token), Form::text, "token",
       "Introduction token for the client's first registration."},
      {"meta", path_of(&ClientConfig::meta), Form::pairs, "key=value", "Node metadata to set. Can be repeated."},
      {"network-interface", path_of(&ClientConfig::network_interface), Form::text, "name",
       "Network interface for task ports."},
      {"network-speed", path_of(&ClientConfig::network_speed), Form::integer, "mbits",
       "Network speed in Mbit/s, instead of the detected one."},
      {"acl-enabled", path_of(&AclConfig::enabled), Form::boolean, "", "Enable ACLs."},
      {"acl-replication-token", path_of(&AclConfig::replication_token), Form::text, "token",
       "Management token for replicating ACLs from the authoritative region."},
      {"consul-address", path_of(&ConsulConfig::address), Form::text, "addr", "Address of the local Consul agent."},
      {"consul-token", path_of(&ConsulConfig::token), Form::text, "token", "ACL token for Consul."},
      {"consul-auth", path_of(&ConsulConfig::auth), Form::text, "user:password",
       "HTTP basic auth credentials for a proxy in front of Consul."},
      {"consul-ssl", path_of(&ConsulConfig::ssl), Form::boolean, "", "Use TLS to connect to Consul."},
      {"consul-verify-ssl", path_of(&ConsulConfig::verify_ssl), Form::boolean, "", "Verify Consul's certificate."},
      {"consul-ca-file", path_of(&ConsulConfig::ca_file), Form::text, "path",
       "CA certificate file for verifying Consul."},
      {"consul-cert-file", path_of(&ConsulConfig::cert_file), Form::text, "path",
       "Client certificate file for Consul."},
      {"consul-key-file", path_of(&ConsulConfig::key_file), Form::text, "path", "Client key file for Consul."},
      {"consul-auto-advertise", path_of(&ConsulConfig::auto_advertise), Form::boolean, "",
       "Register the agent with Consul."},
      {"consul-checks-use-advertise", path_of(&ConsulConfig::checks_use_advertise), Form::boolean, "",
       "Use the advertised addresses for the agent's Consul checks."},
      {"consul-server-auto-join", path_of(&ConsulConfig::server_auto_join), Form::boolean, "",
       "Join servers discovered through Consul."},
      {"consul-client-auto-join", path_of(&ConsulConfig::client_auto_join), Form::boolean, "",
       "Let the client discover servers through Consul."},
      {"consul-server-service-name", path_of(&ConsulConfig::server_service_name), Form::text, "name",
       "Consul service name for servers. Default \"nomad\"."},
      {"consul-client-service-name", path_of(&ConsulConfig::client_service_name), Form::text, "name",
       "Consul service name for clients. Default \"nomad-client\"."},
      {"consul-server-http-check-name", path_of(&ConsulConfig::server_http_check_name), Form::text, "name",
       "Name of the server HTTP check in Consul."},
      {"consul-server-rpc-check-name", path_of(&ConsulConfig::server_rpc_check_name), Form::text, "name",
       "Name of the server RPC check in Consul."},
      {"consul-server-serf-check-name", path_of(&ConsulConfig::server_serf_check_name), Form::text, "name",
       "Name of the server gossip check in Consul."},
      {"consul-client-http-check-name", path_of(&ConsulConfig::client_http_check_name), Form::text, "name",
       "Name of the client HTTP check in Consul."},
      {"consul-server-failures-before-warning", path_of(&ConsulConfig::server_failures_before_warning), Form::integer,
       "number", "Consecutive failures before the server HTTP check reports a warning."},
      {"consul-server-failures-before-critical", path_of(&ConsulConfig::server_failures_before_critical), Form::integer,
       "number", "Consecutive failures before the server HTTP check becomes critical."},
      {"consul-client-failures-before-warning", path_of(&ConsulConfig::client_failures_before_warning), Form::integer,
       "number", "Consecutive failures before the client check reports a warning."},
      {"consul-client-failures-before-critical", path_of(&ConsulConfig::client_failures_before_critical), Form::integer,
       "number", "Consecutive failures before the client check becomes critical."},
      {"vault-enabled", path_of(&VaultConfig::enabled), Form::boolean, "", "Enable the Vault integration."},
      {"vault-address", path_of(&VaultConfig::address), Form::text, "addr", "The URL of the Vault servers."},
      {"vault-namespace", path_of(&VaultConfig::namespace_), Form::text, "name", "Vault namespace to use."},
      {"vault-create-from-role", path_of(&VaultConfig::create_from_role), Form::text, "role",
       "Vault role for tasks that do not specify one."},
      {"vault-ca-file", path_of(&VaultConfig::ca_file), Form::text, "path", "CA certificate file for verifying Vault."},
      {"vault-ca-path", path_of(&VaultConfig::ca_path), Form::text, "path",
       "Directory of CA certificates for verifying Vault."},
      {"vault-cert-file", path_of(&VaultConfig::cert_file), Form::text, "path", "Client certificate file for Vault."},
      {"vault-key-file", path_of(&VaultConfig::key_file), Form::text, "path", "Client key file for Vault."},
      {"vault-tls-skip-verify", path_of(&VaultConfig::tls_skip_verify), Form::boolean, "",
       "Do not verify Vault's certificate."},
      {"vault-tls-server-name", path_of(&VaultConfig::tls_server_name), Form::text, "name",
       "Server name to verify in Vault's certificate."},
  };
  return keys;
}

// One flag's value under its key.
Result take(const FlagKey& key, Fragment& fragment, std::string_view value) {
  json::value& slot = slot_at(fragment, key.path);
  switch (key.form) {
    case Form::text:
      slot = value;
      return {};
    case Form::boolean: {
      const auto read = parse_bool(value);
      if (!read) return std::unexpected("parse error");
      slot = *read;
      return {};
    }
    case Form::integer: {
      std::int32_t number = 0;
      const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
      if (error == std::errc::result_out_of_range) return std::unexpected("value out of range");
      if (error != std::errc{} || end != value.data() + value.size()) return std::unexpected("parse error");
      slot = number;
      return {};
    }
    case Form::duration: {
      const auto read = core::describe::parse_duration(value);
      if (!read) return std::unexpected("parse error");
      slot = read->count();
      return {};
    }
    case Form::repeated:
    case Form::comma_list:
      if (!slot.is_array()) slot.emplace_array();
      while (!value.empty()) {
        const auto end = key.form == Form::comma_list ? std::min(value.find(','), value.size()) : value.size();
        if (end > 0) slot.get_array().emplace_back(value.substr(0, end));
        value.remove_prefix(std::min(end + 1, value.size()));
      }
      return {};
    case Form::pairs: {
      const auto equals = value.find('=');
      if (equals == std::string_view::npos || equals == 0) return std::unexpected("expected key=value");
      if (!slot.is_object()) slot.emplace_object();
      slot.get_object()[value.substr(0, equals)] = value.substr(equals + 1);
      return {};
    }
  }
  return {};
}

// What a flag sets has no place in a file, and is warned of like a key if it has no effect.
void note_flags(const core::describe::Type& type, const Fragment& given, const std::string& path, FileNotes& notes) {
  for (const core::describe::Field& field : type.fields) {
    const json::value* const value = given.if_contains(field.json_name);
    if (value == nullptr) continue;
    const std::string key = path + std::string(field.name);
    notes.places.erase(key);
    if (value->is_object()) note_flags(field.type(), value->get_object(), key + '.', notes);
    if (const IdleSetting idle = find_idle_setting(key); !idle.why.empty())
      notes.warnings.push_back("WARNING: the flag for " + key + " has no effect: " + std::string(idle.why));
  }
}

VaultConfig dev_vault() {
  VaultConfig out;
  out.enabled = true;
  out.address = "http://localhost:8200";
  out.default_identity.aud = {"vault.io"};
  out.default_identity.ttl = 1h;
  return out;
}

}  // namespace

Flags agent_flags(AgentFlags& into) {
  Flags flags;
  flags.add(
      "config", into.config_paths,
      "Configuration file, or a directory of .hcl and .json files. Can be repeated; later files override earlier ones.",
      "path");
  flags.add("dev", into.dev,
            "Run a combined server and client for development. Listens on loopback and keeps no state without a data "
            "directory.");
  flags.add("dev-connect", into.dev_connect,
            "Like -dev, but listen on all addresses, so that tasks in bridge networks can reach the host.");
  flags.add("dev-consul", into.dev_consul, "Same as -dev, which uses the local Consul agent if one is running.");
  flags.add("dev-vault", into.dev_vault, "Like -dev, but tasks also log in to Vault at http://localhost:8200.");
  flags.add("record", into.record.file, "Record all of the agent's events to a file for `nomad-sim replay`.", "file");
  const auto number = [&into](std::int32_t& slot, std::int32_t most) {
    return [&into, &slot, most](std::string_view value) -> Result {
      into.bounds_record = true;
      const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), slot);
      if (error != std::errc{} || end != value.data() + value.size() || slot < 1 || slot > most)
        return std::unexpected("expected a number from 1 to " + std::to_string(most));
      return {};
    };
  };
  flags.add("record-size", "MiB",
            "Maximum size of the recording. Default 1024. The recording is split into segments, and the oldest is "
            "deleted when the limit is reached. Once a segment has been deleted, the "
            "recording cannot be replayed, but its state changes can still be inspected. The newest two segments are "
            "kept regardless of size.",
            number(into.record.most_mb, 1 << 20));
  flags.add("record-minutes", "number",
            "Approximate number of minutes of the recording to keep. By default only -record-size limits it.",
            number(into.record.minutes, 1 << 20));
  for (const FlagKey& key : flag_keys())
    flags.add(key.name, key.value_name, key.help,
              [&key, &into](std::string_view value) { return take(key, into.fragment, value); });
  return flags;
}

std::string_view flag_for(std::string_view path) {
  const auto found = std::ranges::find(flag_keys(), path, &FlagKey::path);
  return found == flag_keys().end() ? std::string_view{} : found->name;
}

std::expected<AgentFlags, FlagError> parse_agent_flags(std::span<const std::string> arguments) {
  AgentFlags out;
  const auto rest = agent_flags(out).parse(arguments);
  if (!rest) return std::unexpected(rest.error());
  if (!rest->empty())
    return std::unexpected(FlagError{"This command takes no arguments, but got \"" + rest->front() + "\""});
  if (out.bounds_record && out.record.file.empty())
    return std::unexpected(FlagError{"-record-size and -record-minutes require -record FILE"});
  return out;
}

std::expected<AgentSetup, ConfigError> load_agent(const AgentFlags& flags) {
  auto loaded = load_paths(flags.config_paths);
  if (!loaded) return std::unexpected(loaded.error());
  Fragment whole = std::move(loaded->fragment);
  if (const char* const name_space = std::getenv("VAULT_NAMESPACE"); name_space != nullptr)
    merge(whole, {{"Vaults", {{"Namespace", name_space}}}});
  merge(whole, flags.fragment);
  AgentConfig base =
      flags.dev || flags.dev_vault || flags.dev_connect || flags.dev_consul ? dev_config() : AgentConfig{};
  if (flags.dev_connect) {
    base.bind_addr = "0.0.0.0";
    base.client.network_interface.clear();
  }
  if (flags.dev_vault) base.vault.push_back(dev_vault());
  auto config = apply(base, whole);
  if (!config) return std::unexpected(ConfigError{{config.error()}});
  // -retry-join is about whichever half the agent has.
  if (const auto* const server = flags.fragment.if_contains("Server"); server != nullptr && !config->server.enabled) {
    if (const auto* const join = server->as_object().if_contains("ServerJoin"))
      config = apply(*config, Fragment{{"Client", Fragment{{"ServerJoin", *join}}}});
    if (!config) return std::unexpected(ConfigError{{config.error()}});
  }
  note_flags(core::describe::type_of<AgentConfig>(), flags.fragment, "", *loaded);
  return AgentSetup{std::move(*config), std::move(loaded->files), std::move(loaded->warnings), flags.record,
                    std::move(loaded->places)};
}

}  // namespace agent::config
