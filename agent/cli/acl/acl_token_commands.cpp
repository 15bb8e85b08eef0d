// Implements the `nomad acl bootstrap` and `nomad acl token` commands.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "agent/cli/acl/acl_format.hpp"
#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view accessor_argument = "<token_accessor_id>";

std::string acl_token_path(const std::string& accessor) { return "/v1/acl/token/" + url_escaped(accessor); }

bool is_uuid(std::string_view id) {
  constexpr std::string_view form = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  return std::ranges::equal(id, form, [](char c, char wanted) {
    const bool digit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
    return wanted == 'x' ? digit : c == wanted;
  });
}

/// Flags shared by the commands that create and update tokens.
struct TokenFlags {
  std::string name;
  std::string type;
  std::vector<std::string> policies, role_names, role_ids;

  void add_to(Call& call) {
    call.flags.add("name", name, "Human-readable name of the token.", "name");
    call.flags.add("type", type, "Token type: \"client\" (limited by its policies) or \"management\" (unrestricted).",
                   "type");
    call.flags.add("policy", policies, "Policy to attach to the token. Can be repeated.", "name");
    call.flags.add("role-id", role_ids, "ID of a role to attach to the token. Can be repeated.", "id");
    call.flags.add("role-name", role_names, "Name of a role to attach to the token. Can be repeated.", "name");
  }
  /// Returns a link for each distinct value of -role-name and -role-id.
  boost::json::array roles() const {
    boost::json::array links;
    std::set<std::string> names;
    for (const std::string& one : role_names)
      if (names.insert(one).second) links.emplace_back(boost::json::object{{"Name", one}});
    std::set<std::string> ids;
    for (const std::string& one : role_ids)
      if (ids.insert(one).second) links.emplace_back(boost::json::object{{"ID", one}});
    return links;
  }
};

/// Reads the new token's secret ID from the file argument or stdin. Returns "" if neither -accessor nor an argument was
/// given. On error, prints a message and returns the exit code.
std::expected<std::string, int> read_secret(Call& call, const std::string& accessor) {
  if (call.args.size() > 1) return std::unexpected(call.usage("This command takes up to one argument"));
  if (!accessor.empty() && call.args.empty())
    return std::unexpected(call.usage("-accessor requires a SecretID supplied as a file path or \"-\" for stdin"));
  if (accessor.empty() && !call.args.empty())
    return std::unexpected(call.usage("A SecretID file path was provided but -accessor was not set"));
  if (accessor.empty()) return "";
  if (!is_uuid(accessor)) return std::unexpected(call.usage("-accessor value must be a valid UUID"));
  auto secret = read_text_input(call.io(), call.args[0]);
  if (!secret) return std::unexpected(call.fail("Error reading SecretID: " + secret.error()));
  *secret = trimmed(*secret);
  if (!is_uuid(*secret)) return std::unexpected(call.usage("SecretID must be a valid UUID"));
  return std::move(*secret);
}

}  // namespace

int acl_bootstrap(Call& call) {
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes up to one argument");
  std::string secret;
  if (!call.args.empty() && !call.args[0].empty()) {
    auto read = read_text_input(call.io(), call.args[0]);
    if (!read) return call.fail("Error reading provided token: " + read.error());
    secret = trimmed(*read);
  }
  const Json body = {{"BootstrapSecret", secret}};
  const auto token = call.api().put("/v1/acl/bootstrap", {}, &body);
  if (!token) return call.fail("Error bootstrapping: " + token.error().text);
  return call.print(without_hash(*token), format_acl_token(*token));
}

int acl_token_create(Call& call) {
  TokenFlags flags;
  flags.type = "client";
  bool global = false;
  std::string ttl_text;
  std::string accessor;
  flags.add_to(call);
  call.flags.add("global", global, "Make the token valid in all regions.");
  call.flags.add("ttl", ttl_text, "Lifetime of the token, such as 30m or 8h. By default it never expires.", "duration");
  call.flags.add("accessor", accessor,
                 "Accessor ID of a client token to restore. The secret ID is read from the file argument (\"-\" for "
                 "standard input).",
                 "id");
  call.formats();
  if (!call.parse()) return call.exit();
  const auto secret = read_secret(call, accessor);
  if (!secret) return secret.error();

  Json body = {{"Name", flags.name},
               {"Type", flags.type},
               {"Policies", boost::json::array(flags.policies.begin(), flags.policies.end())},
               {"Roles", flags.roles()},
               {"Global", global}};
  if (!ttl_text.empty()) {
    const auto span = core::describe::parse_duration(ttl_text);
    if (!span)
      return call.fail(
          fmt::format("Failed to parse TTL as time duration: time: invalid duration {}", quoted(ttl_text)));
    body.as_object()["ExpirationTTL"] = go_duration(span->count());
  }
  for (const std::string& policy : flags.policies)
    if (const auto found = call.api().get("/v1/acl/policy/" + url_escaped(policy)); !found)
      call.warn(fmt::format("Error fetching info on {} policy: {}", policy, found.error().text));
  if (!accessor.empty()) {
    body.as_object()["AccessorID"] = accessor;
    body.as_object()["SecretID"] = *secret;
  }
  const auto token = call.api().put(accessor.empty() ? "/v1/acl/token" : acl_token_path(accessor), {}, &body);
  if (!token)
    return call.fail(
        fmt::format("Error {} token: {}", accessor.empty() ? "creating" : "uploading", token.error().text));
  return call.print(without_hash(*token), format_acl_token(*token));
}

int acl_token_delete(Call& call) {
  if (!call.parse_one(accessor_argument)) return call.exit();
  const auto done = call.api().remove(acl_token_path(call.args[0]));
  if (!done) return call.fail("Error deleting token: " + done.error().text);
  call.output(fmt::format("Token {} successfully deleted", call.args[0]));
  return 0;
}

int acl_token_info(Call& call) {
  if (!call.parse_one(accessor_argument)) return call.exit();
  const auto token = call.api().get(acl_token_path(call.args[0]));
  if (!token) return call.fail("Error fetching token: " + token.error().text);
  call.output(format_acl_token(*token));
  return 0;
}

int acl_token_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto tokens = call.api().get("/v1/acl/tokens");
  if (!tokens) return call.fail("Error listing ACL tokens: " + tokens.error().text);
  return call.print(without_hash(*tokens), format_acl_tokens(*tokens, call.io().now()));
}

int acl_token_self(Call& call) {
  if (!call.parse_flags_only()) return call.exit();
  const std::string& secret = call.api().options().token;
  if (secret.empty()) return call.fail("No token present in the environment or set via the CLI flag");
  if (is_uuid(secret)) {
    const auto token = call.api().get("/v1/acl/token/self");
    if (!token) return call.fail("Error fetching self token: " + token.error().text);
    call.output(format_acl_token(*token));
    return 0;
  }
  // The token is a workload identity.
  const auto policies = call.api().get("/v1/acl/policy/self");
  if (!policies || items(*policies).empty())
    return call.fail("No ACL tokens, nor ACL policies attached to a workload identity found.");
  call.output(
      "No ACL token found but there are ACL policies attached to this workload identity. You can query them with acl "
      "policy self command.");
  return 0;
}

int acl_token_update(Call& call) {
  TokenFlags flags;
  flags.add_to(call);
  if (!call.parse_one(accessor_argument)) return call.exit();
  auto token = call.api().get(acl_token_path(call.args[0]));
  if (!token) return call.fail("Error fetching token: " + token.error().text);
  if (!token->is_object()) return call.fail("Error fetching token: the response is not a token");
  boost::json::object& changed = token->as_object();
  changed.erase("Hash");
  if (!flags.name.empty()) changed["Name"] = flags.name;
  if (!flags.type.empty()) changed["Type"] = flags.type;
  if (!flags.policies.empty()) changed["Policies"] = boost::json::array(flags.policies.begin(), flags.policies.end());
  if (const auto roles = flags.roles(); !roles.empty()) changed["Roles"] = roles;
  const auto done = call.api().put(acl_token_path(text(*token, "AccessorID")), {}, &*token);
  if (!done) return call.fail("Error updating token: " + done.error().text);
  call.output(format_acl_token(*done));
  return 0;
}

}  // namespace agent::cli
