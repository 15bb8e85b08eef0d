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
  core::check(field != type.fields.end(), "a flag sets a described field");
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
       "The address the agent binds all of its listeners to."},
      {"data-dir", path_of(&AgentConfig::data_dir), Form::text, "path",
       "The directory for the agent's state; an absolute path."},
      {"plugin-dir", path_of(&AgentConfig::plugin_dir), Form::text, "path",
       "Has no effect: no external drivers are loaded."},
      {"dc", path_of(&AgentConfig::datacenter), Form::text, "datacenter",
       "The datacenter of the agent. Default \"dc1\"."},
      {"region", path_of(&AgentConfig::region), Form::text, "region", "The region of the agent. Default \"global\"."},
      {"node", path_of(&AgentConfig::name), Form::text, "name", "The name of the agent. Default: the host's name."},
      {"log-level", path_of(&AgentConfig::log_level), Form::text, "level",
       "TRACE, DEBUG, INFO, WARN, ERROR or OFF. Default INFO."},
      {"log-json", path_of(&AgentConfig::log_json), Form::boolean, "", "Write log lines as JSON."},
      {"log-include-location", path_of(&AgentConfig::log_include_location), Form::boolean, "",
       "Has no effect: log lines name their module."},
      {"server", path_of(&ServerConfig::enabled), Form::boolean, "", "Run as a server."},
      {"client", path_of(&ClientConfig::enabled), Form::boolean, "", "Run as a client."},
      {"bootstrap-expect", path_of(&ServerConfig::bootstrap_expect), Form::integer, "number",
       "How many servers to wait for before the first leader is elected. 0 joins a cluster that is there."},
      {"encrypt", path_of(&ServerConfig::encrypt), Form::text, "key", "The gossip encryption key, in base64."},
      {"raft-protocol", path_of(&ServerConfig::raft_protocol), Form::integer, "number",
       "The Raft protocol version; only 3."},
      {"rejoin", path_of(&ServerConfig::rejoin_after_leave), Form::boolean, "",
       "Rejoin the cluster after having left it."},
      {"join", path_of(&ServerJoin::start_join), Form::repeated, "address",
       "A server to join at start; may be repeated. Failing to join any is fatal."},
      {"retry-join", path_of(&ServerJoin::retry_join), Form::repeated, "address",
       "As -join, but tried again until it works."},
      {"retry-max", path_of(&ServerJoin::retry_max), Form::integer, "number", "Tries of -retry-join; 0: no limit."},
      {"retry-interval", path_of(&ServerJoin::retry_interval), Form::duration, "duration",
       "Time between tries of -retry-join. Default 30s."},
      {"state-dir", path_of(&ClientConfig::state_dir), Form::text, "path", "Where the client keeps its state."},
      {"alloc-dir", path_of(&ClientConfig::alloc_dir), Form::text, "path", "Where allocations have their directories."},
      {"alloc-mounts-dir", path_of(&ClientConfig::alloc_mounts_dir), Form::text, "path",
       "Has no effect: no external drivers are loaded."},
      {"host-volumes-dir", path_of(&ClientConfig::host_volumes_dir), Form::text, "path",
       "Where dynamic host volumes are created."},
      {"host-volume-plugin-dir", path_of(&ClientConfig::host_volume_plugin_dir), Form::text, "path",
       "Where their plugins are."},
      {"preferred-address-family", path_of(&ClientConfig::preferred_address_family), Form::text, "family",
       "ipv4 or ipv6, for tasks' ports."},
      {"node-class", path_of(&ClientConfig::node_class), Form::text, "class",
       "The class of the node, for constraints."},
      {"node-pool", path_of(&ClientConfig::node_pool), Form::text, "pool",
       "The pool the node belongs to. Default \"default\"."},
      {"servers", path_of(&ClientConfig::servers), Form::comma_list, "addresses",
       "Servers to register with, separated by commas."},
      {"client-intro-token", path_of(&ClientConfig::intro_token), Form::text, "token",
       "The token that introduces this client to the servers."},
      {"meta", path_of(&ClientConfig::meta), Form::pairs, "key=value", "Metadata of the node; may be repeated."},
      {"network-interface", path_of(&ClientConfig::network_interface), Form::text, "name",
       "The interface tasks' ports are on."},
      {"network-speed", path_of(&ClientConfig::network_speed), Form::integer, "mbits",
       "Its speed, where it cannot be found."},
      {"acl-enabled", path_of(&AclConfig::enabled), Form::boolean, "", "Require tokens."},
      {"acl-replication-token", path_of(&AclConfig::replication_token), Form::text, "token",
       "A management token of the authoritative region."},
      {"consul-address", path_of(&ConsulConfig::address), Form::text, "addr",
       "The address of Consul's agent on this machine."},
      {"consul-token", path_of(&ConsulConfig::token), Form::text, "token", "The token that Consul asks for."},
      {"consul-auth", path_of(&ConsulConfig::auth), Form::text, "user:password", "For a proxy before Consul."},
      {"consul-ssl", path_of(&ConsulConfig::ssl), Form::boolean, "", "Speak TLS with Consul."},
      {"consul-verify-ssl", path_of(&ConsulConfig::verify_ssl), Form::boolean, "", "Verify Consul's certificate."},
      {"consul-ca-file", path_of(&ConsulConfig::ca_file), Form::text, "path",
       "The authority that signs Consul's certificate."},
      {"consul-cert-file", path_of(&ConsulConfig::cert_file), Form::text, "path", "The certificate shown to Consul."},
      {"consul-key-file", path_of(&ConsulConfig::key_file), Form::text, "path", "Its key."},
      {"consul-auto-advertise", path_of(&ConsulConfig::auto_advertise), Form::boolean, "",
       "Register the agent with Consul."},
      {"consul-checks-use-advertise", path_of(&ConsulConfig::checks_use_advertise), Form::boolean, "",
       "Let Consul check the advertised addresses."},
      {"consul-server-auto-join", path_of(&ConsulConfig::server_auto_join), Form::boolean, "",
       "Join the servers that Consul knows."},
      {"consul-client-auto-join", path_of(&ConsulConfig::client_auto_join), Form::boolean, "",
       "Use the servers that Consul knows."},
      {"consul-server-service-name", path_of(&ConsulConfig::server_service_name), Form::text, "name",
       "Servers' name in Consul. Default \"nomad\"."},
      {"consul-client-service-name", path_of(&ConsulConfig::client_service_name), Form::text, "name",
       "Clients' name in Consul. Default \"nomad-client\"."},
      {"consul-server-http-check-name", path_of(&ConsulConfig::server_http_check_name), Form::text, "name",
       "The name of servers' HTTP check."},
      {"consul-server-rpc-check-name", path_of(&ConsulConfig::server_rpc_check_name), Form::text, "name",
       "The name of servers' RPC check."},
      {"consul-server-serf-check-name", path_of(&ConsulConfig::server_serf_check_name), Form::text, "name",
       "The name of servers' gossip check."},
      {"consul-client-http-check-name", path_of(&ConsulConfig::client_http_check_name), Form::text, "name",
       "The name of clients' HTTP check."},
      {"consul-server-failures-before-warning", path_of(&ConsulConfig::server_failures_before_warning), Form::integer,
       "number", "Failures in a row before a server's check is a warning."},
      {"consul-server-failures-before-critical", path_of(&ConsulConfig::server_failures_before_critical), Form::integer,
       "number", "Failures in a row before a server's check is critical."},
      {"consul-client-failures-before-warning", path_of(&ConsulConfig::client_failures_before_warning), Form::integer,
       "number", "Failures in a row before a client's check is a warning."},
      {"consul-client-failures-before-critical", path_of(&ConsulConfig::client_failures_before_critical), Form::integer,
       "number", "Failures in a row before a client's check is critical."},
      {"vault-enabled", path_of(&VaultConfig::enabled), Form::boolean, "", "Use Vault."},
      {"vault-address", path_of(&VaultConfig::address), Form::text, "addr", "The URL of the Vault servers."},
      {"vault-namespace", path_of(&VaultConfig::namespace_), Form::text, "name", "The namespace there."},
      {"vault-create-from-role", path_of(&VaultConfig::create_from_role), Form::text, "role",
       "The role of tasks whose job names none."},
      {"vault-ca-file", path_of(&VaultConfig::ca_file), Form::text, "path",
       "The authority that signs Vault's certificate."},
      {"vault-ca-path", path_of(&VaultConfig::ca_path), Form::text, "path", "A folder of such authorities."},
      {"vault-cert-file", path_of(&VaultConfig::cert_file), Form::text, "path", "The certificate shown to Vault."},
      {"vault-key-file", path_of(&VaultConfig::key_file), Form::text, "path", "Its key."},
      {"vault-tls-skip-verify", path_of(&VaultConfig::tls_skip_verify), Form::boolean, "",
       "Do not verify Vault's certificate."},
      {"vault-tls-server-name", path_of(&VaultConfig::tls_server_name), Form::text, "name",
       "The name in Vault's certificate."},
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
      if (equals == std::string_view::npos || equals == 0) return std::unexpected("wanted key=value");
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
  flags.add("config", into.config_paths,
            "A configuration file, or a directory of .hcl and .json files; may be repeated. Later ones count more.",
            "path");
  flags.add("dev", into.dev, "A server and client in one for development: on loopback, nothing is kept.");
  flags.add("dev-connect", into.dev_connect,
            "As -dev, but on all addresses, so that tasks in bridge networks reach the host.");
  flags.add("dev-consul", into.dev_consul, "As -dev, which uses the Consul of this machine if there is one.");
  flags.add("dev-vault", into.dev_vault, "As -dev, beside a Vault at http://localhost:8200, where tasks log in.");
  flags.add("record", into.record.file, "Journal everything that happens to the agent, for `nomad-sim replay`.",
            "file");
  const auto number = [&into](std::int32_t& slot, std::int32_t most) {
    return [&into, &slot, most](std::string_view value) -> Result {
      into.bounds_record = true;
      const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), slot);
      if (error != std::errc{} || end != value.data() + value.size() || slot < 1 || slot > most)
        return std::unexpected("wanted a number from 1 to " + std::to_string(most));
      return {};
    };
  };
  flags.add("record-size", "MiB",
            "The most that -record keeps. Default 1024. Beyond it the oldest eighth goes; what is left cannot be run "
            "again, but its state be followed. The newest two parts stay, whatever a state in them takes.",
            number(into.record.most_mb, 1 << 20));
  flags.add("record-minutes", "number", "Keep about so many minutes of -record. Default: as many as there is room for.",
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
    return std::unexpected(
        FlagError{"-record-size and -record-minutes bound what -record FILE writes, and it is not given"});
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
