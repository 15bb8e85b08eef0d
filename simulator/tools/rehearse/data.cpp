#include "simulator/tools/rehearse/data.hpp"

#include <algorithm>
#include <array>
#include <span>

#include <fmt/format.h>

#include "agent/cli/json.hpp"

namespace simulator::rehearse {
namespace {

// What is below these folders belongs to the host, and is no data of a task.
constexpr std::array<std::string_view, 6> host_folders{"/dev/", "/proc/", "/sys/", "/run/", "/var/run/", "/tmp/"};

void add_mount(std::set<LocalData>& into, const std::string& source, bool is_named_volume) {
  const auto has_source = [&](std::string_view folder) { return (source + "/").starts_with(folder); };
  if (is_named_volume)
    into.insert({LocalData::Kind::mount, fmt::format("the container volume \"{}\"", source)});
  else if (source.starts_with('/') && std::ranges::none_of(host_folders, has_source))
    into.insert({LocalData::Kind::mount, fmt::format("the bind mount \"{}\"", source)});
}

// A relative source lies in the allocation's folder. A volume of another driver than "local" is not tied to a node.
void add_mounts(std::set<LocalData>& into, const boost::json::value& config) {
  namespace cli = agent::cli;
  for (const cli::Json& volume : cli::items(config, "volumes")) {
    const std::string text = cli::text(volume);
    const std::string source = text.substr(0, text.find(':'));
    const std::string options = "," + text.substr(text.rfind(':') + 1) + ",";
    if (!options.contains(",ro,"))
      add_mount(into, source, cli::text(config, "volume_driver") == "local" && !source.starts_with('/'));
  }
  for (const char* const key : {"mount", "mounts"}) {
    const cli::Json& blocks = cli::at(config, key);
    for (const cli::Json& mount : blocks.is_object() ? std::span(&blocks, 1) : cli::items(blocks)) {
      const std::string type = cli::text(mount, "type");
      if (type != "tmpfs" && !cli::truth(mount, "readonly") && !cli::text(mount, "source").empty())
        add_mount(into, cli::text(mount, "source"), type != "bind");
    }
  }
}

}  // namespace

std::set<LocalData> local_data_of(const core::model::TaskGroup& group) {
  std::set<LocalData> out;
  for (const auto& [name, volume] : group.volumes)
    if (volume.type != "csi" && !volume.read_only)
      out.insert({LocalData::Kind::host_volume, fmt::format("the host volume \"{}\"", volume.source)});
  for (const core::model::Task& task : group.tasks)
    if (task.driver == "docker" || task.driver == "podman") add_mounts(out, task.config);
  if (group.ephemeral_disk && group.ephemeral_disk->migrate)
    out.insert({LocalData::Kind::migrating_disk, "its ephemeral disk"});
  else if (group.ephemeral_disk && group.ephemeral_disk->sticky)
    out.insert({LocalData::Kind::sticky_disk, "its sticky disk"});
  return out;
}

bool is_separated(const Departure& departure, const LocalData& data) {
  if (departure.node_is_dead) return true;
  if (departure.successor == nullptr || departure.successor->node_id == departure.alloc->node_id) return false;
  const bool was_away =
      departure.cause == Departure::Cause::node_died || departure.cause == Departure::Cause::node_cut_off;
  return data.kind != LocalData::Kind::migrating_disk || was_away;
}

void add_data_losses(std::vector<DataLoss>& into, const Departure& departure, const std::set<LocalData>& data) {
  for (const LocalData& one : data) {
    DataLoss loss{group_name_of(group_key_of(*departure.alloc)), one.what, departure.node, departure.node_is_dead};
    const auto is_same = [&](const DataLoss& known) {
      return known.node == loss.node && known.group == loss.group && known.what == loss.what;
    };
    if (is_separated(departure, one) && std::ranges::none_of(into, is_same)) into.push_back(std::move(loss));
  }
}

}  // namespace simulator::rehearse
