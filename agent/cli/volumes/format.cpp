#include "agent/cli/volumes/format.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <utility>
#include "agent/cli/jobs/job_format.hpp"

namespace agent::cli::volumes {
namespace {

std::string count(const Json& value, std::string_view key) { return std::to_string(number(value, key)); }
std::string flag(const Json& value, std::string_view key) { return truth(value, key) ? "true" : "false"; }

std::string titled(const Style& style, std::string_view title, const std::string& body) {
  return body.empty() ? "" : "\n\n" + style.paint.bold(title) + "\n" + body;
}

std::string joined(const Json& list, std::string_view between) {
  std::vector<std::string> parts;
  for (const Json& one : items(list)) parts.push_back(text(one));
  return join(parts, between);
}

std::string segments_of(const Json& topology, std::string_view between) {
  std::vector<std::string> parts;
  for (const auto& [key, value] : members(topology, "Segments")) parts.push_back(key + "=" + text(*value));
  return join(parts, between);
}

std::string allocations_of(const Json& owner, const Style& style) {
  return titled(style, "Allocations", format_allocs(at(owner, "Allocations"), style.verbose, style));
}

std::string uses_of(const Json& volume, const Style& style) {
  std::vector<Row> rows{{"Access Mode", "Attachment Mode"}};
  for (const Json& one : items(volume, "RequestedCapabilities"))
    rows.push_back({text(one, "AccessMode"), text(one, "AttachmentMode")});
  return titled(style, "Capabilities", format_table(rows)) + allocations_of(volume, style);
}

std::string mount_options_of(const Json& options) {
  std::vector<std::string> parts;
  if (const std::string type = text(options, "FSType"); !type.empty()) parts.push_back("fs_type: " + type);
  if (!items(options, "MountFlags").empty()) parts.push_back("flags: " + joined(at(options, "MountFlags"), ", "));
  return join(parts, " ");
}

/// Lists the capabilities of the plugin's first instance. `part` is "ControllerInfo" or "NodeInfo".
std::string features_of(const Json& instances, std::string_view part) {
  static constexpr std::pair<const char*, const char*> features[] = {
      {"ATTACH_READONLY", "SupportsReadOnlyAttach"},
      {"CLONE_VOLUME", "SupportsClone"},
      {"CONTROLLER_ATTACH_DETACH", "SupportsAttachDetach"},
      {"CREATE_DELETE_SNAPSHOT", "SupportsCreateDeleteSnapshot"},
      {"CREATE_DELETE_VOLUME", "SupportsCreateDelete"},
      {"EXPAND_VOLUME", "SupportsExpand"},
      {"GET_CAPACITY", "SupportsGetCapacity"},
      {"GET_VOLUME", "SupportsGet"},
      {"GET_VOLUME_STATS", "SupportsStats"},
      {"LIST_SNAPSHOTS", "SupportsListSnapshots"},
      {"LIST_VOLUMES", "SupportsListVolumes"},
      {"LIST_VOLUMES_PUBLISHED_NODES", "SupportsListVolumesAttachedNodes"},
      {"STAGE_UNSTAGE_VOLUME", "RequiresNodeStageVolume"},
      {"VOLUME_ACCESSIBILITY_CONSTRAINTS", "RequiresTopologies"},
      {"VOLUME_CONDITION", "SupportsCondition"}};
  const auto all = members(instances);
  if (all.empty()) return {};
  const Json& first = *all.front().second;
  std::vector<std::string> lines;
  for (const auto& [name, key] : features)
    if (truth(at(first, part), key) || (part == "NodeInfo" && truth(first, key)))
      lines.push_back(std::string("  ") + name);
  return join(lines, "\n");
}

const Json& named(const Json& list, const std::string& name) {
  static const Json none;
  for (const Json& one : items(list))
    if (text(one, "Name") == name) return one;
  return none;
}

const Json& group_of(const Json& alloc) { return named(at(alloc, {"Job", "TaskGroups"}), text(alloc, "TaskGroup")); }

}  // namespace

std::string format_host_volumes(const Json& volumes, const Style& style) {
  std::vector<Row> rows{{"ID", "Name", "Namespace", "Plugin ID", "Node ID", "Node Pool", "State"}};
  for (const Json& one : items(volumes))
    rows.push_back({style.id(text(one, "ID")), text(one, "Name"), text(one, "Namespace"), text(one, "PluginID"),
                    style.id(text(one, "NodeID")), text(one, "NodePool"), text(one, "State")});
  return format_table(rows);
}

std::string format_csi_volumes(const Json& volumes, const Style&) {
  std::vector<Row> rows{{"ID", "Name", "Namespace", "Plugin ID", "Schedulable", "Access Mode"}};
  for (const Json& one : items(volumes))
    rows.push_back({text(one, "ID"), text(one, "Name"), text(one, "Namespace"), text(one, "PluginID"),
                    flag(one, "Schedulable"), text(one, "AccessMode")});
  return format_table(rows);
}

std::string format_external_volumes(const Json& volumes, const Style& style) {
  std::vector<Row> rows{{"External ID", "Condition", "Nodes"}};
  for (const Json& one : items(volumes))
    rows.push_back({style.id(text(one, "ExternalID")),
                    truth(one, "IsAbnormal") ? "Abnormal (" + text(one, "Status") + ")" : "OK",
                    joined(at(one, "PublishedExternalNodeIDs"), ",")});
  return format_table(rows);
}

std::string format_claims(const Json& claims, const Style& style) {
  std::vector<Row> rows{{"ID", "Namespace", "Job ID", "Volume ID", "Volume Name"}};
  if (style.verbose) rows[0].emplace_back("Instance");
  for (const Json& one : items(claims)) {
    rows.push_back({style.id(text(one, "ID")), text(one, "Namespace"), text(one, "JobID"),
                    style.id(text(one, "VolumeID")), text(one, "VolumeName")});
    if (style.verbose) rows.back().push_back(text(one, "AllocName"));
  }
  return rows.size() == 1 ? "No task group host volume claims found" : format_table(rows);
}

std::string format_snapshots(const Json& snapshots, const Style& style) {
  constexpr std::int64_t second = 1'000'000'000;
  std::vector<Row> rows{{"Snapshot ID", "Volume ID", "Size", "Create Time", "Ready?"}};
  for (const Json& one : items(snapshots))
    rows.push_back({text(one, "ID"), limit(text(one, "ExternalSourceVolumeID"), style.verbose ? 30 : 12),
                    binary_bytes(real(at(one, "SizeBytes"))),
                    format_time(std::clamp<std::int64_t>(number(one, "CreateTime"), 0, 9 * second) * second),
                    flag(one, "IsReady")});
  return format_table(rows);
}

std::string format_plugins(const Json& plugins, const Style& style) {
  std::vector<Row> rows{{"ID", "Provider", "Controllers Healthy/Expected", "Nodes Healthy/Expected"}};
  for (const Json& one : items(plugins))
    rows.push_back({style.id(text(one, "ID")), text(one, "Provider"),
                    count(one, "ControllersHealthy") + "/" + count(one, "ControllersExpected"),
                    count(one, "NodesHealthy") + "/" + count(one, "NodesExpected")});
  return format_table(rows);
}

std::string format_host_volume(const Json& volume, bool brief, const Style& style) {
  std::string out = format_pairs({{"ID", text(volume, "ID")},
                                  {"Name", text(volume, "Name")},
                                  {"Namespace", text(volume, "Namespace")},
                                  {"Plugin ID", text(volume, "PluginID")},
                                  {"Node ID", text(volume, "NodeID")},
                                  {"Node Pool", text(volume, "NodePool")},
                                  {"Capacity", binary_bytes(real(at(volume, "CapacityBytes")))},
                                  {"State", text(volume, "State")},
                                  {"Host Path", text(volume, "HostPath")}});
  if (!brief) out += uses_of(volume, style);
  return out;
}

std::string format_csi_volume(const Json& volume, bool brief, const Style& style) {
  std::string out = format_pairs({{"ID", text(volume, "ID")},
                                  {"Name", text(volume, "Name")},
                                  {"Namespace", text(volume, "Namespace")},
                                  {"External ID", text(volume, "ExternalID")},
                                  {"Plugin ID", text(volume, "PluginID")},
                                  {"Provider", text(volume, "Provider")},
                                  {"Version", text(volume, "ProviderVersion")},
                                  {"Capacity", binary_bytes(real(at(volume, "Capacity")))},
                                  {"Schedulable", flag(volume, "Schedulable")},
                                  {"Controllers Healthy", count(volume, "ControllersHealthy")},
                                  {"Controllers Expected", count(volume, "ControllersExpected")},
                                  {"Nodes Healthy", count(volume, "NodesHealthy")},
                                  {"Nodes Expected", count(volume, "NodesExpected")},
                                  {"Access Mode", text(volume, "AccessMode")},
                                  {"Attachment Mode", text(volume, "AttachmentMode")},
                                  {"Mount Options", mount_options_of(at(volume, "MountOptions"))}});
  if (brief) return out;
  std::vector<Row> rows{Row{"Topology", "Segments"}};
  for (const Json& one : items(volume, "Topologies"))
    rows.push_back({fmt::format("{:02}", rows.size() - 1), segments_of(one, ", ")});
  if (rows.size() > 1) out += titled(style, "Topologies", format_table(rows));
  return out + uses_of(volume, style);
}

std::string format_plugin(const Json& plugin, bool brief, const Style& style) {
  std::string out = format_pairs({{"ID", text(plugin, "ID")},
                                  {"Provider", text(plugin, "Provider")},
                                  {"Version", text(plugin, "Version")},
                                  {"Controllers Healthy", count(plugin, "ControllersHealthy")},
                                  {"Controllers Expected", count(plugin, "ControllersExpected")},
                                  {"Nodes Healthy", count(plugin, "NodesHealthy")},
                                  {"Nodes Expected", count(plugin, "NodesExpected")}});
  if (brief) return out;
  if (style.verbose) {
    out += titled(style, "Controller Capabilities", features_of(at(plugin, "Controllers"), "ControllerInfo"));
    out += titled(style, "Node Capabilities", features_of(at(plugin, "Nodes"), "NodeInfo"));
    std::vector<Row> rows{Row{"Node ID", "Accessible Topology"}};
    for (const auto& [node_id, info] : members(plugin, "Nodes"))
      if (const Json& topology = at(*info, {"NodeInfo", "AccessibleTopology"}); topology.is_object())
        rows.push_back({limit(node_id, short_id_length), segments_of(topology, ",")});
    if (rows.size() > 1) out += titled(style, "Accessible Topologies", format_table(rows));
  }
  return out + allocations_of(plugin, style);
}

std::string format_task_volumes(const Json& alloc, const std::string& task) {
  const Json& group = group_of(alloc);
  std::string out;
  for (const auto& [type, title] : {std::pair("host", "Host"), std::pair("csi", "CSI")}) {
    std::vector<Row> rows{Row{"ID", "Read Only"}};
    for (const Json& mount : items(named(at(group, "Tasks"), task), "VolumeMounts"))
      if (const Json& request = at(at(group, "Volumes"), text(mount, "Volume")); text(request, "Type") == type)
        rows.push_back({text(mount, "Volume"), flag(truth(mount, "ReadOnly") ? mount : request, "ReadOnly")});
    if (rows.size() > 1) out += fmt::format("{} Volumes:\n{}\n\n", title, format_table(rows));
  }
  return out;
}

std::string csi_volume_names(const Json& allocs) {
  std::vector<std::string> names;
  for (const Json& alloc : items(allocs))
    for (const auto& [name, request] : members(group_of(alloc), "Volumes"))
      if (text(alloc, "ClientStatus") == "running" && text(*request, "Type") == "csi") names.push_back(name);
  std::ranges::sort(names);
  return join(names, ",");
}

}  // namespace agent::cli::volumes
