// Implements the `nomad volume status`, `plugin status` and `volume claim` commands.
#include <fmt/format.h>
#include <utility>
#include "agent/cli/confirm.hpp"
#include "agent/cli/volumes/arguments.hpp"
#include "agent/cli/volumes/commands.hpp"

namespace agent::cli::volumes {
namespace {

constexpr std::string_view host_lookup = "Error listing host volumes";
constexpr std::string_view csi_lookup = "Error listing CSI volumes";
constexpr std::string_view csi_title = "Container Storage Interface";

struct StatusFlags {
  std::string type;
  bool brief = false;
  bool verbose = false;

  void add_to(Call& call, std::string types) {
    call.flags.add("type", type, std::move(types), "type");
    call.flags.add("short", brief, "Show only basic information.");
    call.flags.add("verbose", verbose, "Show full IDs and more detail.");
    call.formats();
  }
};

int show_one(Call& call, const Kind& kind, const std::expected<std::string, std::string>& id,
             const StatusFlags& flags) {
  if (!id) return call.fail(id.error());
  const auto one = call.api().get(kind.path_of(*id));
  if (!one) return call.fail(fmt::format("Error querying {}: {}", kind.plural, one.error().text));
  const auto format = &kind == &host_volumes  ? format_host_volume
                      : &kind == &csi_volumes ? format_csi_volume
                                              : format_plugin;
  return call.print(*one, format(*one, flags.brief, call.style(flags.verbose)));
}

int show_list(Call& call, const Kind& kind, std::string_view title, std::string_view what, bool verbose,
              Query query = {}) {
  if (!call.wants_format()) call.output(call.paint().bold(title));
  query["type"] = kind.type;
  const auto list = call.api().get(kind.list, query);
  if (!list) return call.fail(fmt::format("Error querying {}: {}", what, list.error().text));
  if (!items(*list).empty()) return call.print(*list, kind.format_list(*list, call.style(verbose)));
  call.error(fmt::format("No {}", what));
  return 0;
}

// Servers that lack this query return their usual list, in which no volume has that state.
void warn_of_unknown_volumes(Call& call, Query query) {
  query.insert({{"type", "host"}, {"unknown", "true"}});
  const Json volumes = call.api().get(host_volumes.list, query).value_or(Json());
  for (const Json& one : items(volumes))
    if (text(one, "State") == "unknown")
      call.warn(
          fmt::format("Node {} has the volume {}, which the servers do not know. To use its data, run \"nomad volume "
                      "register\" with node_id = {} and host_path = {}.",
                      quoted(text(one, "NodeName")), quoted(text(one, "Name")), quoted(text(one, "NodeID")),
                      quoted(text(one, "HostPath"))));
}

int show_external(Call& call, const std::string& plugin_id) {
  for (std::string token;;) {
    const auto page =
        call.api().get("/v1/volumes/external", {{"plugin_id", plugin_id}, {"per_page", "30"}, {"next_token", token}});
    if (!page)
      return call.fail(
          fmt::format("Error querying CSI external volumes for plugin {}: {}", quoted(plugin_id), page.error().text));
    if (items(*page, "Volumes").empty()) return 0;
    call.output("\n" + format_external_volumes(at(*page, "Volumes"), call.style(true)));
    const std::string before = std::exchange(token, text(*page, "NextToken"));
    if (token.empty() || token == before) return 0;
    call.output("...");
  }
}

int list_csi_volumes(Call& call, bool verbose) {
  int code = show_list(call, csi_volumes, csi_title, "CSI volumes", verbose);
  if (code != 0 || !verbose || call.wants_format()) return code;
  const auto plugins = call.api().get(csi_plugins.list, {{"type", "csi"}});
  if (!plugins) return call.fail("Error querying CSI plugins: " + plugins.error().text);
  for (const Json& plugin : items(*plugins))
    if (truth(plugin, "ControllerRequired") && number(plugin, "ControllersHealthy") > 0)
      code |= show_external(call, text(plugin, "ID"));
  return code;
}

int show_volume(Call& call, const std::string& prefix, const StatusFlags& flags) {
  if (flags.type == "csi") return show_one(call, csi_volumes, find_id(call, csi_volumes, prefix, csi_lookup), flags);
  const auto host = find_id(call, host_volumes, prefix, host_lookup);
  if (host || flags.type == "host" || !host.error().starts_with(host_lookup))
    return show_one(call, host_volumes, host, flags);
  const auto csi = find_id(call, csi_volumes, prefix, csi_lookup);
  if (!csi) call.error(host.error());
  return show_one(call, csi_volumes, csi, flags);
}

}  // namespace

int show_found(Call& call, std::string_view context, const std::string& id, bool verbose) {
  if (context == "plugins") return show_one(call, csi_plugins, id, {"csi", false, verbose});
  return show_volume(call, id, {context == "volumes" ? "csi" : "host", false, verbose});
}

int volume_status(Call& call) {
  StatusFlags flags;
  std::string node;
  std::string pool;
  flags.add_to(call, "Show only volumes of this type: host or csi.");
  call.flags.add("node", node, "Limit the host volumes to the node with this full ID.", "id");
  call.flags.add("node-pool", pool, "Limit the host volumes to this node pool.", "name");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes either no arguments or one: <id>");
  if (!flags.type.empty() && flags.type != "host" && flags.type != "csi")
    return call.fail("No such volume type " + quoted(flags.type));
  if (!node.empty() || !pool.empty()) {
    if (flags.type == "csi") return call.fail("-node and -node-pool can only be used with -type host");
    if (!call.args.empty()) return call.fail("-node or -node-pool options can only be used when no ID is provided");
  }
  if (!call.args.empty()) return show_volume(call, call.args[0], flags);

  int code = 0;
  if (flags.type != "csi")
    code = show_list(call, host_volumes, "Dynamic Host Volumes", "dynamic host volumes", flags.verbose,
                     {{"node_id", node}, {"node_pool", pool}});
  if (flags.type != "csi" && code == 0 && !call.wants_format())
    warn_of_unknown_volumes(call, {{"node_id", node}, {"node_pool", pool}});
  if (flags.type.empty()) call.output("");
  if (flags.type != "host") code |= list_csi_volumes(call, flags.verbose);
  return code;
}

int plugin_status(Call& call) {
  StatusFlags flags;
  flags.add_to(call, "Plugin type. Only csi is supported.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes either no arguments or one: <plugin>");
  if (!flags.type.empty() && flags.type != "csi" && flags.type != "CSI")
    return call.fail("Unsupported plugin type: " + flags.type);
  if (call.args.empty()) return show_list(call, csi_plugins, csi_title, "CSI plugins", flags.verbose);
  return show_one(call, csi_plugins, find_id(call, csi_plugins, call.args[0], "Error listing plugins"), flags);
}

int volume_claim_list(Call& call) {
  Query query;
  bool verbose = false;
  call.flags.add("job", query["job_id"], "List only the claims of this job.", "id");
  call.flags.add("group", query["task_group"], "List only the claims of this task group.", "name");
  call.flags.add("volume-name", query["volume_name"], "List only the claims on volumes with this name.", "name");
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes either no arguments or one: <id>");
  if (!call.args.empty()) query["prefix"] = call.args[0];
  const auto claims = call.api().get(sticky_claims.list, query);
  if (!claims) return call.fail("Error listing task group host volume claims: " + claims.error().text);
  return call.print(*claims, format_claims(*claims, call.style(verbose)));
}

int volume_claim_delete(Call& call) {
  bool yes = false;
  call.flags.add("y", yes, "Do not ask for confirmation.");
  if (!call.parse_one("<claim_id>")) return call.exit();
  if (!yes && call.io().terminal == nullptr)
    return call.fail("This command requires -y option when running in non-interactive mode");
  std::expected<std::string, std::string> id = call.args[0];
  if (id->size() != full_id_length) id = find_id(call, sticky_claims, call.args[0], "Error querying claims");
  if (!id) return call.fail(id.error());
  if (!yes) {
    call.warn("If you delete the claim, a replacement allocation may get a different volume with different data.");
    if (const auto code =
            refused(call, fmt::format("Are you sure you want to delete task group host volume claim {}? [y/N]", *id),
                    "Cancelling claim deletion", "-y"))
      return *code;
  }
  if (const auto done = call.api().remove(sticky_claims.path_of(*id)); !done)
    return call.fail("Error deleting claim: " + done.error().text);
  call.output(fmt::format("Task group host volume claim {} successfully deleted", *id));
  return 0;
}

}  // namespace agent::cli::volumes
