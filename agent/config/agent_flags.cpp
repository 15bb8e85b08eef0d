#include "agent/config/agent_flags.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <iterator>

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
  const char* path;
  Form form;
  const char* value_name;
  const char* help;
};

constexpr FlagKey keys[] = {
    {"bind", "BindAddr", Form::text, "addr", "The address the agent binds all of its listeners to."},
    {"data-dir", "DataDir", Form::text, "path", "The directory for the agent's state; an absolute path."},
    {"plugin-dir", "PluginDir", Form::text, "path", "Has no effect: no external drivers are loaded."},
    {"dc", "Datacenter", Form::text, "datacenter", "The datacenter of the agent. Default \"dc1\"."},
    {"region", "Region", Form::text, "region", "The region of the agent. Default \"global\"."},
    {"node", "Name", Form::text, "name", "The name of the agent. Default: the host's name."},
    {"log-level", "LogLevel", Form::text, "level", "TRACE, DEBUG, INFO, WARN, ERROR or OFF. Default INFO."},
    {"log-json", "LogJson", Form::boolean, "", "Write log lines as JSON."},
    {"log-include-location", "LogIncludeLocation", Form::boolean, "", "Has no effect: log lines name their module."},
    {"server", "Server.Enabled", Form::boolean, "", "Run as a server."},
    {"client", "Client.Enabled", Form::boolean, "", "Run as a client."},
    {"bootstrap-expect", "Server.BootstrapExpect", Form::integer, "number",
     "How many servers to wait for before the first leader is elected. 0 joins a cluster that is there."},
    {"encrypt", "Server.Encrypt", Form::text, "key", "The gossip encryption key, in base64."},
    {"raft-protocol", "Server.RaftProtocol", Form::integer, "number", "The Raft protocol version; only 3."},
    {"rejoin", "Server.RejoinAfterLeave", Form::boolean, "", "Rejoin the cluster after having left it."},
    {"join", "Server.ServerJoin.StartJoin", Form::repeated, "address",
     "A server to join at start; may be repeated. Failing to join any is fatal."},
    {"retry-join", "Server.ServerJoin.RetryJoin", Form::repeated, "address",
     "As -join, but tried again until it works."},
    {"retry-max", "Server.ServerJoin.RetryMax", Form::integer, "number", "Tries of -retry-join; 0: no limit."},
    {"retry-interval", "Server.ServerJoin.RetryInterval", Form::duration, "duration",
     "Time between tries of -retry-join. Default 30s."},
    {"state-dir", "Client.StateDir", Form::text, "path", "Where the client keeps its state."},
    {"alloc-dir", "Client.AllocDir", Form::text, "path", "Where allocations have their directories."},
    {"alloc-mounts-dir", "Client.AllocMountsDir", Form::text, "path", "Has no effect: no external drivers are loaded."},
    {"host-volumes-dir", "Client.HostVolumesDir", Form::text, "path", "Where dynamic host volumes are created."},
    {"host-volume-plugin-dir", "Client.HostVolumePluginDir", Form::text, "path", "Where their plugins are."},
    {"preferred-address-family", "Client.PreferredAddressFamily", Form::text, "family",
     "ipv4 or ipv6, for tasks' ports."},
    {"node-class", "Client.NodeClass", Form::text, "class", "The class of the node, for constraints."},
    {"node-pool", "Client.NodePool", Form::text, "pool", "The pool the node belongs to. Default \"default\"."},
    {"servers", "Client.Servers", Form::comma_list, "addresses", "Servers to register with, separated by commas."},
    {"client-intro-token", "Client.IntroToken", Form::text, "token",
     "The token that introduces this client to the servers."},
    {"meta", "Client.Meta", Form::pairs, "key=value", "Metadata of the node; may be repeated."},
    {"network-interface", "Client.NetworkInterface", Form::text, "name", "The interface tasks' ports are on."},
    {"network-speed", "Client.NetworkSpeed", Form::integer, "mbits", "Its speed, where it cannot be found."},
    {"acl-enabled", "Acl.Enabled", Form::boolean, "", "Require tokens."},
    {"acl-replication-token", "Acl.ReplicationToken", Form::text, "token",
     "A management token of the authoritative region."},
    {"consul-address", "Consul.Address", Form::text, "addr", "The address of Consul's agent on this machine."},
    {"consul-token", "Consul.Token", Form::text, "token", "The token that Consul asks for."},
    {"consul-auth", "Consul.Auth", Form::text, "user:password", "For a proxy before Consul."},
    {"consul-ssl", "Consul.Ssl", Form::boolean, "", "Speak TLS with Consul."},
    {"consul-verify-ssl", "Consul.VerifySsl", Form::boolean, "", "Verify Consul's certificate."},
    {"consul-ca-file", "Consul.CaFile", Form::text, "path", "The authority that signs Consul's certificate."},
    {"consul-cert-file", "Consul.CertFile", Form::text, "path", "The certificate shown to Consul."},
    {"consul-key-file", "Consul.KeyFile", Form::text, "path", "Its key."},
    {"consul-auto-advertise", "Consul.AutoAdvertise", Form::boolean, "", "Register the agent with Consul."},
    {"consul-checks-use-advertise", "Consul.ChecksUseAdvertise", Form::boolean, "",
     "Let Consul check the advertised addresses."},
    {"consul-server-auto-join", "Consul.ServerAutoJoin", Form::boolean, "", "Join the servers that Consul knows."},
    {"consul-client-auto-join", "Consul.ClientAutoJoin", Form::boolean, "", "Use the servers that Consul knows."},
    {"consul-server-service-name", "Consul.ServerServiceName", Form::text, "name",
     "Servers' name in Consul. Default \"nomad\"."},
    {"consul-client-service-name", "Consul.ClientServiceName", Form::text, "name",
     "Clients' name in Consul. Default \"nomad-client\"."},
    {"consul-server-http-check-name", "Consul.ServerHttpCheckName", Form::text, "name",
     "The name of servers' HTTP check."},
    {"consul-server-rpc-check-name", "Consul.ServerRpcCheckName", Form::text, "name",
     "The name of servers' RPC check."},
    {"consul-server-serf-check-name", "Consul.ServerSerfCheckName", Form::text, "name",
     "The name of servers' gossip check."},
    {"consul-client-http-check-name", "Consul.ClientHttpCheckName", Form::text, "name",
     "The name of clients' HTTP check."},
    {"consul-server-failures-before-warning", "Consul.ServerFailuresBeforeWarning", Form::integer, "number",
     "Failures in a row before a server's check is a warning."},
    {"consul-server-failures-before-critical", "Consul.ServerFailuresBeforeCritical", Form::integer, "number",
     "Failures in a row before a server's check is critical."},
    {"consul-client-failures-before-warning", "Consul.ClientFailuresBeforeWarning", Form::integer, "number",
     "Failures in a row before a client's check is a warning."},
    {"consul-client-failures-before-critical", "Consul.ClientFailuresBeforeCritical", Form::integer, "number",
     "Failures in a row before a client's check is critical."},
    {"vault-enabled", "Vaults.Enabled", Form::boolean, "", "Use Vault."},
    {"vault-address", "Vaults.Addr", Form::text, "addr", "The URL of the Vault servers."},
    {"vault-namespace", "Vaults.Namespace", Form::text, "name", "The namespace there."},
    {"vault-create-from-role", "Vaults.Role", Form::text, "role", "The role of tasks whose job names none."},
    {"vault-ca-file", "Vaults.TLSCaFile", Form::text, "path", "The authority that signs Vault's certificate."},
    {"vault-ca-path", "Vaults.TLSCaPath", Form::text, "path", "A folder of such authorities."},
    {"vault-cert-file", "Vaults.TLSCertFile", Form::text, "path", "The certificate shown to Vault."},
    {"vault-key-file", "Vaults.TLSKeyFile", Form::text, "path", "Its key."},
    {"vault-tls-skip-verify", "Vaults.TLSSkipVerify", Form::boolean, "", "Do not verify Vault's certificate."},
    {"vault-tls-server-name", "Vaults.TLSServerName", Form::text, "name", "The name in Vault's certificate."},
};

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
  for (const FlagKey& key : keys)
    flags.add(key.name, key.value_name, key.help,
              [&key, &into](std::string_view value) { return take(key, into.fragment, value); });
  return flags;
}

std::string_view flag_for(std::string_view path) {
  const auto* found = std::ranges::find(keys, path, &FlagKey::path);
  return found == std::end(keys) ? std::string_view{} : found->name;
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
