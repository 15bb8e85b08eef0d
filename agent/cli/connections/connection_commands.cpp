// Implements the `nomad connection` commands.
#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/connections/connections.hpp"
#include "agent/cli/connections/server_list.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/output/columns.hpp"
#include "agent/cli/setup/certificates.hpp"
#include "core/base/text.hpp"

namespace agent::cli {
namespace {

struct Grant {
  std::string access;
  std::vector<std::string> policies;
  std::vector<std::string> roles;
  core::Duration ttl = std::chrono::hours(24);
  std::string ca_key;
};

// Returns the name of the policy for -access, which is created when it is first needed.
std::expected<std::string, std::string> policy_for_access(Api& api, const std::string& access) {
  const std::string name_space = api.options().name_space.empty() ? "default" : api.options().name_space;
  if (name_space != "*")
    if (const auto found = api.get("/v1/namespace/" + url_escaped(name_space)); !found)
      return std::unexpected(found.error().text);
  std::string name = fmt::format("connection-{}{}", access, name_space == "*" ? "" : '-' + name_space);
  const std::string rules = fmt::format(
      "namespace \"{}\" {{\n  policy = \"{}\"\n  capabilities = [\"read-logs\"]\n}}\nnode {{\n  policy = "
      "\"read\"\n}}\n",
      name_space, access);
  const std::string path = "/v1/acl/policy/" + url_escaped(name);
  const auto stored = api.get(path);
  if (stored && text(*stored, "Rules") != rules)
    return std::unexpected(
        fmt::format("the policy {0} has other rules than -access means; to use it anyway, pass -policy {0}", name));
  if (stored) return name;
  if (stored.error().status != 404) return std::unexpected(stored.error().text);
  const Json policy =
      boost::json::object{{"Name", name}, {"Description", "Created by nomad connection create"}, {"Rules", rules}};
  if (const auto created = api.put(path, {}, &policy); !created) return std::unexpected(created.error().text);
  return name;
}

std::expected<Json, std::string> create_limited_token(Api& api, const std::string& person, Grant grant) {
  for (const std::string& policy : grant.policies)
    if (const auto found = api.get("/v1/acl/policy/" + url_escaped(policy)); !found)
      return std::unexpected(fmt::format("policy {}: {}", quoted(policy), found.error().text));
  if (!grant.access.empty()) {
    auto policy = policy_for_access(api, grant.access);
    if (!policy) return std::unexpected(policy.error());
    grant.policies.push_back(std::move(*policy));
  }
  boost::json::array roles;
  for (const std::string& role : grant.roles) roles.push_back(boost::json::object{{"Name", role}});
  const Json wanted =
      boost::json::object{{"Name", person},
                          {"Type", "client"},
                          {"Roles", std::move(roles)},
                          {"Policies", boost::json::array(grant.policies.begin(), grant.policies.end())},
                          {"ExpirationTTL", grant.ttl.count()}};
  auto token = api.put("/v1/acl/token", {}, &wanted);
  if (token) return std::move(*token);
  return std::unexpected(
      token.error().text +
      (grant.ttl > Grant{}.ttl ? ". The servers' acl.token_max_expiration_ttl limits -ttl, by default to 24h" : ""));
}

// The caller's own key is never passed on.
std::expected<void, std::string> give_own_certificate(const Streams& io, const Grant& grant, Connection& connection) {
  if (connection.ca.contains("PRIVATE KEY"))
    return std::unexpected("the CA file also holds a private key; name one without it with -ca-cert");
  if (grant.ca_key.empty() && connection.key.empty()) return {};
  if (grant.ca_key.empty())
    return std::unexpected(
        "you use a client certificate, so the new connection needs one too; name the CA's key with -ca-key");
  const auto signer = read_text_input(io, grant.ca_key);
  if (!signer) return std::unexpected(signer.error());
  const std::string name = fmt::format("cli.{}.nomad", connection.region.empty() ? "global" : connection.region);
  auto made = make_certificate({name, std::chrono::ceil<std::chrono::days>(grant.ttl).count(), {name}, {}},
                               {connection.ca, *signer});
  if (!made) return std::unexpected(made.error());
  connection.certificate = std::move(made->certificate);
  connection.key = std::move(made->key);
  return {};
}

}  // namespace

int connection_create(Call& call) {
  Grant grant;
  std::string path;
  call.flags
      .add("access", grant.access,
           "`read` or `write` access to -namespace, and read access to nodes. Default: read, unless -policy or -role "
           "is given.",
           "level")
      .add("ca-key", grant.ca_key, "Key of the CA, to sign a client certificate for the person.", "file")
      .add("out", path, "File to write. Default NAME.connection.", "file")
      .add("policy", grant.policies, "Name of an ACL policy to grant. Can be repeated.", "name")
      .add("role", grant.roles, "Name of an ACL role to grant. Can be repeated.", "name")
      .add("ttl", grant.ttl, "Time until the connection expires. Default 24h.");
  if (!call.parse_one("<name>")) return call.exit();
  if (grant.access.empty() && grant.policies.empty() && grant.roles.empty()) grant.access = "read";
  if (!grant.access.empty() && grant.access != "read" && grant.access != "write")
    return call.usage("-access must be read or write");
  if (grant.ttl <= core::Duration{}) return call.usage("-ttl must be positive");
  if (path.empty()) path = call.args[0] + ".connection";
  const auto fail = [&](const std::string& why) { return call.fail("Error creating the connection: " + why); };
  if (file_exists(call.io(), path)) return fail(path + " already exists");
  auto connection = connection_of(call.io(), call.api().options());
  if (!connection) return fail(connection.error());
  if (const auto given = give_own_certificate(call.io(), grant, *connection); !given) return fail(given.error());
  const auto token = create_limited_token(call.api(), call.args[0], grant);
  if (!token) return fail(token.error());
  connection->token = text(*token, "SecretID");
  connection->expires = text(*token, "ExpirationTime");
  if (connection->name_space == "*") connection->name_space.clear();
  const std::string accessor = text(*token, "AccessorID");
  if (const auto written = write_new_file(call.io(), path, format_connection(*connection)); !written) {
    const bool is_revoked = call.api().remove("/v1/acl/token/" + url_escaped(accessor)).has_value();
    return fail(
        fmt::format("write {}: {}{}", path, written.error(), is_revoked ? "" : ". Delete the token " + accessor));
  }
  if (connection->address.contains("://127.") || connection->address.contains("://localhost"))
    call.warn("Warning: the file has a loopback address, which works only on this machine");
  call.output(fmt::format(
      "Wrote {0} for {1}. It is secret, and expires at {2}.\n\nTo use it:    nomad connection add NAME {0}\n"
      "To revoke it: nomad acl token delete {3}",
      path, connection->address, connection->expires, accessor));
  return 0;
}

int connection_add(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.empty() || call.args.size() > 2)
    return call.usage("This command takes one or two arguments: <name> [<file>]");
  const auto fail = [&](const std::string& why) { return call.fail("Error adding the connection: " + why); };
  const bool has_file = call.args.size() == 2;
  if (!has_file && (is_file(call.io(), call.args[0]) || call.args[0].ends_with(".connection")))
    return call.usage("Give the connection a name: nomad connection add NAME " + call.args[0]);
  const auto bytes = has_file ? read_input(call.io(), call.args[1]) : "";
  if (!bytes) return fail(bytes.error());
  const auto connection = has_file ? parse_connection(*bytes) : connection_of(call.io(), call.api().options());
  if (!connection) return fail((has_file ? call.args[1] + ": " : "") + connection.error());
  const Connections all(call.io());
  const bool is_first = all.names().empty();
  const auto folder = all.add(call.args[0], *connection);
  if (!folder) return fail(folder.error());
  if (const auto used = is_first ? all.use(call.args[0]) : std::expected<void, std::string>(); !used)
    return fail(used.error());
  call.output(
      fmt::format("Saved the connection to {} in {}\n{}", connection->address, *folder,
                  is_first ? "Commands use it from now on" : "To use it: nomad connection use " + call.args[0]));
  return 0;
}

int connection_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const Connections all(call.io());
  boost::json::array list;
  std::vector<Row> rows{{"Name", "Current", "Address", "Namespace", "Expires"}};
  for (const std::string& name : all.names()) {
    const auto read = all.read(name);
    if (!read) call.warn(read.error());
    Connection one = read.value_or(Connection{});
    one.address = all.current_address(name, one);
    const bool is_current = name == all.selected();
    list.push_back(boost::json::object{{"Name", name},
                                       {"Current", is_current},
                                       {"Address", one.address},
                                       {"Namespace", one.name_space},
                                       {"Expires", one.expires}});
    rows.push_back({name, is_current ? "true" : "false", one.address, one.name_space, one.expires});
  }
  return call.print(list, list.empty() ? "No connections" : format_table(rows));
}

int connection_env(Call& call) {
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes no or one argument: [<name>]");
  // The variables of an earlier `connection env` must not count.
  Streams io = call.io();
  if (!call.args.empty()) io.environment["NOMAD_CONNECTION"] = call.args[0];
  const Connections all(io);
  if (all.selected().empty()) return call.fail(R"(Error: no connection is selected; see "nomad connection list")");
  ApiOptions options{.address = ""};
  if (const auto completed = all.complete(options); !completed) return call.fail("Error: " + completed.error());
  boost::json::object set;
  std::string lines;
  for (const auto& [name, value] : variables_of(io, options)) {
    if (!value.empty()) set[name] = value;
    lines += value.empty() ? fmt::format("unset {};\n", name) : fmt::format("export {}={};\n", name, shell_word(value));
  }
  if (const std::string advice = options.servers ? options.servers->advice() : ""; !advice.empty())
    call.warn("Warning: " + std::string(core::base::trimmed(advice)));
  if (call.wants_format()) return call.print_formatted(set);
  call.io().out(lines);
  return 0;
}

int connection_use(Call& call) {
  if (!call.parse_one("<name>")) return call.exit();
  if (const auto used = Connections(call.io()).use(call.args[0]); !used) return call.fail("Error: " + used.error());
  call.output(fmt::format("Commands use the connection {} from now on", quoted(call.args[0])));
  for (const char* const name : {"NOMAD_CONNECTION", "NOMAD_ADDR", "NOMAD_TOKEN"})
    if (const auto set = call.io().environment.find(name); set != call.io().environment.end() && !set->second.empty())
      call.warn(fmt::format("{} is set, and takes precedence", name));
  return 0;
}

int connection_remove(Call& call) {
  if (!call.parse_one("<name>")) return call.exit();
  if (const auto removed = Connections(call.io()).remove(call.args[0]); !removed)
    return call.fail("Error: " + removed.error());
  call.output(fmt::format("Removed the connection {}. Its token stays valid", quoted(call.args[0])));
  return 0;
}

}  // namespace agent::cli
