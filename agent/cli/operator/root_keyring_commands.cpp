// The `operator root keyring` commands and `node intro create`.
#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "agent/cli/commands.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

std::string format_root_keys(std::span<const Json> keys, const Style& style) {
  std::vector<Row> rows{{"Key", "State", "Create Time", "Publish Time"}};
  for (const Json& key : keys)
    rows.push_back({style.id(text(key, "KeyID")), text(key, "State"), format_time(number(key, "CreateTime")),
                    number(key, "PublishTime") > 0 ? format_time(number(key, "PublishTime")) : ""});
  return format_table(rows);
}

}  // namespace

int operator_root_keyring_list(Call& call) {
  bool verbose = false;
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  const auto keys = call.api().get("/v1/operator/keyring/keys");
  if (!keys) return call.fail("error: " + keys.error().text);
  call.output(format_root_keys(items(*keys), call.style(verbose)));
  return 0;
}

int operator_root_keyring_remove(Call& call) {
  bool force = false;
  call.flags.add("force", force,
                 "Remove the key even if variables or workload identities use it. Variables are re-encrypted first.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1 || call.args[0].empty()) return call.usage("This command requires one argument: <key ID>");
  const std::string& prefix = call.args[0];
  const auto keys = call.api().get("/v1/operator/keyring/keys");
  if (!keys) return call.fail("error: " + keys.error().text);
  std::vector<Json> matches;
  for (const Json& key : items(*keys))
    if (text(key, "KeyID").starts_with(prefix)) matches.push_back(key);
  if (matches.empty()) return call.fail(fmt::format("No encryption key(s) with prefix or ID {} found", quoted(prefix)));
  if (matches.size() > 1)
    return call.fail("Prefix matched multiple keys\n\n" + format_root_keys(matches, call.style(true)));
  const std::string id = text(matches[0], "KeyID");
  const auto done = call.api().remove("/v1/operator/keyring/key/" + id, force ? Query{{"force", "true"}} : Query{});
  if (!done) return call.fail("error: " + done.error().text);
  call.output("Removed encryption key " + id);
  return 0;
}

int operator_root_keyring_rotate(Call& call) {
  bool full = false;
  bool now = false;
  bool verbose = false;
  core::Duration prepublish{};
  call.flags.add("full", full, "Re-encrypt all variables with the new key, in the background. Requires -now.");
  call.flags.add("now", now, "Activate the new key immediately.");
  call.flags.add(
      "prepublish", prepublish,
      "Publish the public key now, so that verifiers can fetch it. Wait at least this long before activating the key.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  if (now == (prepublish != core::Duration{}))
    return call.fail(
        "One of \"-now\" or \"-prepublish\" must be used.\n\nUse \"-now\" if the key is compromised. Otherwise use "
        "\"-prepublish <duration>\", so that services\nthat verify workload identities can fetch the new key before it "
        "is used.");
  Query query;
  if (full) query["full"] = "true";
  if (prepublish > core::Duration{}) query["publish_time"] = std::to_string(call.io().now() + prepublish.count());
  const auto done = call.api().put("/v1/operator/keyring/rotate", query);
  if (!done) return call.fail("error: " + done.error().text);
  const Json key = at(*done, "Key");
  call.output(format_root_keys({&key, 1}, call.style(verbose)));
  return 0;
}

int node_intro_create(Call& call) {
  core::Duration ttl{};
  std::string name;
  std::string pool;
  call.flags.add("ttl", ttl, "Lifetime of the token. The servers set the default (5m) and limit (30m).");
  call.flags.add("node-name", name, "Restrict the token to the node with this name. By default any name is allowed.",
                 "name");
  call.flags.add("node-pool", pool, "The node pool of the client. Default \"default\".", "pool");
  call.formats();
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  const Json body = boost::json::object{{"TTL", ttl.count()}, {"NodeName", name}, {"NodePool", pool}};
  const auto done = call.api().put("/v1/acl/identity/client-introduction-token", {}, &body);
  if (!done) return call.fail("Error generating introduction token: " + done.error().text);
  if (call.wants_format()) return call.print_formatted(*done);
  call.output("Successfully generated client introduction token:\n\n" + text(*done, "JWT"));
  return 0;
}

}  // namespace agent::cli
