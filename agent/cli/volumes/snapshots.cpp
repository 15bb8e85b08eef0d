// Implements the `nomad volume snapshot` commands.
#include <fmt/format.h>
#include "agent/cli/volumes/arguments.hpp"
#include "agent/cli/volumes/commands.hpp"

namespace agent::cli::volumes {
namespace {

constexpr const char* snapshots_path = "/v1/volumes/snapshot";

std::optional<boost::json::object> pairs_of(const std::vector<std::string>& given) {
  boost::json::object out;
  for (const std::string& one : given) {
    const std::size_t equals = one.find('=');
    if (equals == std::string::npos) return std::nullopt;
    out[one.substr(0, equals)] = one.substr(equals + 1);
  }
  return out;
}

}  // namespace

int volume_snapshot_create(Call& call) {
  Secrets secrets(call);
  std::vector<std::string> parameters;
  bool verbose = false;
  call.flags.add("parameter", parameters, "Parameter to pass to the CSI plugin. Can be repeated.", "key=value");
  call.flags.add("verbose", verbose, "Show longer IDs.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 2) return call.usage("This command takes two arguments: <vol id> <snapshot name>");
  const auto secret_pairs = pairs_of(secrets.given());
  if (!secret_pairs) return call.fail("Secret must be in the format: -secret key=value");
  const auto parameter_pairs = pairs_of(parameters);
  if (!parameter_pairs) return call.fail("Parameter must be in the format: -parameter key=value");
  Json body;
  body.emplace_object()["Snapshots"].emplace_array().push_back(boost::json::object{{"SourceVolumeID", call.args[0]},
                                                                                   {"Name", call.args[1]},
                                                                                   {"Secrets", *secret_pairs},
                                                                                   {"Parameters", *parameter_pairs}});
  const auto made = call.api().put(snapshots_path, {}, &body);
  if (!made) return call.fail("Error snapshotting volume: " + made.error().text);
  call.output(format_snapshots(at(*made, "Snapshots"), call.style(verbose)));
  return 0;
}

int volume_snapshot_delete(Call& call) {
  Secrets secrets(call);
  if (!call.parse()) return call.exit();
  if (call.args.size() != 2) return call.usage("This command takes two arguments: <plugin id> <snapshot id>");
  if (!secrets.send(call)) return 1;
  const auto done = call.api().remove(snapshots_path, {{"plugin_id", call.args[0]}, {"snapshot_id", call.args[1]}});
  return done ? 0 : call.fail("Error deleting snapshot: " + done.error().text);
}

int volume_snapshot_list(Call& call) {
  Secrets secrets(call);
  std::string plugin;
  std::string token;
  std::int64_t per_page = 30;
  bool verbose = false;
  call.flags.add("plugin", plugin, "Plugin to list snapshots for. Optional if there is only one plugin.", "id");
  call.flags.add("per-page", per_page, "Maximum number of results per page.");
  call.flags.add("page-token", token, "Token of the next page.");
  call.flags.add("verbose", verbose, "Show longer IDs.");
  if (!call.parse_flags_only()) return call.exit();
  const auto id = find_id(call, csi_plugins, plugin, "Error listing plugins");
  if (!id) return call.fail(id.error());
  if (!secrets.send(call)) return 1;
  const auto page = call.api().get(snapshots_path,
                                   {{"plugin_id", *id}, {"per_page", std::to_string(per_page)}, {"next_token", token}});
  if (!page)
    return call.fail(
        fmt::format("Error querying CSI external snapshots for plugin {}: {}", quoted(*id), page.error().text));
  if (!items(*page, "Snapshots").empty()) call.output(format_snapshots(at(*page, "Snapshots"), call.style(verbose)));
  call.print_next_page();
  return 0;
}

}  // namespace agent::cli::volumes
