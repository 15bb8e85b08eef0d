// Implements `nomad node config` and `nomad node meta`, which show and change the settings of a running client.
#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

constexpr const char* metadata_path = "/v1/client/metadata";

/// Returns the full ID of the node that matches `prefix`. If `prefix` is empty, returns "", which selects the agent's
/// own node.
std::expected<std::string, int> wanted_node(Call& call, const std::string& prefix) {
  return prefix.empty() ? std::expected<std::string, int>("") : find_node(call, prefix);
}

std::string format_values(const Json& values) {
  std::vector<Row> rows;
  for (const auto& [key, value] : members(values)) rows.push_back({key, value->is_null() ? "<unset>" : text(*value)});
  return format_pairs(rows);
}

}  // namespace

int node_config(Call& call) {
  bool lists = false, updates = false;
  call.flags.add("servers", lists, "List the servers that the client connects to.")
      .add("update-servers", updates, "Replace the client's server list until a server answers a heartbeat.");
  if (!call.parse()) return call.exit();
  if (!lists && !updates) return call.usage("The '-servers' or '-update-servers' flag(s) must be set");
  if (updates) {
    if (call.args.empty())
      return call.usage("If the '-update-servers' flag is set, at least one server argument must be provided");
    std::string path = "/v1/agent/servers";
    for (std::size_t i = 0; i < call.args.size(); ++i)
      path += fmt::format("{}address={}", i == 0 ? '?' : '&', url_escaped(call.args[i]));
    const auto done = call.api().put(path);
    if (!done) return call.fail("Error updating server list: " + done.error().text);
    call.output("Updated server list");
    return 0;
  }
  const auto servers = call.api().get("/v1/agent/servers");
  if (!servers) return call.fail("Error querying server list: " + servers.error().text);
  for (const Json& server : items(*servers)) call.output(text(server));
  return 0;
}

int node_meta_apply(Call& call) {
  std::string unset, prefix;
  call.flags.add("node-id", prefix, "Node to update. Defaults to the agent's own node.", "node")
      .add("unset", unset, "Comma-separated metadata keys to remove.", "keys");
  if (!call.parse()) return call.exit();
  if (unset.empty() && call.args.empty()) return call.fail("Must specify -unset or at least 1 key=value pair");
  boost::json::object meta;
  for (const std::string& pair : call.args) {
    const auto equals = std::min(pair.find('='), pair.size());
    meta[pair.substr(0, equals)] = pair.substr(std::min(equals + 1, pair.size()));
  }
  for (std::string_view rest = unset; !rest.empty();) {
    const std::string_view key = rest.substr(0, rest.find(','));
    if (!key.empty()) meta[key] = nullptr;
    rest.remove_prefix(std::min(key.size() + 1, rest.size()));
  }
  const auto node = wanted_node(call, prefix);
  if (!node) return node.error();
  const Json body = boost::json::object{{"NodeID", *node}, {"Meta", std::move(meta)}};
  const auto done = call.api().post(metadata_path, body);
  return done ? 0 : call.fail("Error applying dynamic node metadata: " + done.error().text);
}

int node_meta_read(Call& call) {
  std::string prefix;
  call.flags.add("node-id", prefix, "Node to show. Defaults to the agent's own node.", "node");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto node = wanted_node(call, prefix);
  if (!node) return node.error();
  const auto found = call.api().get(metadata_path, node->empty() ? Query{} : Query{{"node_id", *node}});
  if (!found) return call.fail("Error reading dynamic node metadata: " + found.error().text);
  const auto part = [&](const char* title, const char* key) {
    return call.paint().bold(title) + "\n" + format_values(at(*found, key));
  };
  return call.print(*found, part("All Meta", "Meta") + "\n\n" + part("Dynamic Meta", "Dynamic") + "\n\n" +
                                part("Static Meta", "Static"));
}

}  // namespace agent::cli
