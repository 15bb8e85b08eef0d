#include "core/client/volumes/host_volumes.hpp"

#include <fmt/format.h>
#include <ranges>
#include <set>
#include "core/client/volumes/host_plugin.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::client {
namespace {

using wire::rpc::VolumeOperation;

constexpr std::size_t max_running_plugins = 16;
constexpr std::string_view plugin_attributes = "plugins.host_volume.";

}  // namespace

void HostVolumes::restore(const std::vector<model::DynamicHostVolume>& stored) {
  for (const model::DynamicHostVolume& volume : stored) {
    volumes_[volume.id] = {volume};
    queues_[volume.id].push_back(
        {std::nullopt,
         volume.plugin_id.empty() ? VolumeOperation::register_host_volume : VolumeOperation::create_host_volume,
         volume});
  }
}

void HostVolumes::fingerprint(VolumeTurn& turn) {
  if (!turn.settings.plugin_dir.empty())
    listing_ = turn.run(volume_helper(turn.next_token(), {"plugins", turn.settings.plugin_dir}));
}

void HostVolumes::plugins_listed(VolumeTurn& turn, const world::ProgramRan& ran) {
  const auto listed = helper_result(ran);
  if (!listed) return turn.warn("error finding host volume plugins", {{"error", listed.error()}});
  std::set<std::string> ids;
  for (const auto name : std::views::split(*listed, '\0'))
    if (!name.empty()) ids.emplace(name.begin(), name.end());
  has_news_ |= std::erase_if(versions_, [&](const auto& known) { return !ids.contains(known.first); }) > 0;
  for (const std::string& id : ids) {
    world::RunProgram program = fingerprint_program(turn.settings, id);
    program.token = turn.next_token();
    fingerprinting_.emplace(turn.run(std::move(program)), id);
  }
}

void HostVolumes::call(world::HostToken token, VolumeOperation operation, const model::DynamicHostVolume& volume) {
  queues_[volume.id].push_back({token, operation, volume});
}

bool HostVolumes::ran(VolumeTurn& turn, const world::ProgramRan& ran) {
  if (listing_ == ran.token) {
    plugins_listed(turn, ran);
  } else if (const auto plugin = fingerprinting_.extract(ran.token)) {
    versions_.erase(plugin.mapped());
    if (const auto version = read_fingerprint(ran))
      versions_[plugin.mapped()] = *version;
    else
      turn.warn("error fingerprinting host volume plugin",
                {{"plugin_id", plugin.mapped()}, {"error", version.error()}});
    has_news_ = true;
  } else if (const auto volume = running_.extract(ran.token)) {
    Operation& operation = queues_.at(volume.mapped()).front();
    finish(turn, operation, read_outcome(turn.settings, operation.kind, ran, operation.volume));
    if (!operation.error.empty())
      turn.warn(operation.call ? "error with host volume plugin" : "failed to restore host volume",
                {{"volume_id", volume.mapped()}, {"error", operation.error}, {"stderr", ran.errors}});
  } else {
    return false;
  }
  return true;
}

void HostVolumes::advance(VolumeTurn& turn) {
  for (auto& [id, queue] : queues_)
    while (!queue.empty()) {
      Operation& first = queue.front();
      if (!first.started && running_.size() < max_running_plugins) start(turn, first);
      if (!first.record || *first.record > turn.records.saved) break;
      if (first.call && first.error.empty())
        turn.answer(*first.call, wire::protobuf::encode(first.volume));
      else if (first.call)
        turn.answer(*first.call, std::unexpected(first.error));
      queue.pop_front();
      has_news_ = true;
    }
  std::erase_if(queues_, [](const auto& entry) { return entry.second.empty(); });
}

void HostVolumes::start(VolumeTurn& turn, Operation& operation) {
  operation.started = true;
  // A path that was only registered is forgotten, and left as it is.
  if (operation.kind == VolumeOperation::delete_host_volume && operation.volume.plugin_id.empty())
    return finish(turn, operation, "");
  auto program = host_volume_program(turn.settings, operation.kind, operation.volume);
  if (!program) return finish(turn, operation, std::move(program.error()));
  program->token = turn.next_token();
  running_.emplace(turn.run(std::move(*program)), operation.volume.id);
}

void HostVolumes::finish(VolumeTurn& turn, Operation& operation, std::string error) {
  const model::DynamicHostVolume& volume = operation.volume;
  operation.error = std::move(error);
  operation.record = 0;
  if (!operation.call) {
    if (volumes_.contains(volume.id)) volumes_[volume.id] = {volume, operation.error.empty()};
    return;
  }
  if (!operation.error.empty()) return;
  operation.record = ++turn.records.changed;
  volumes_.erase(volume.id);
  if (operation.kind == VolumeOperation::delete_host_volume) return;
  // The servers give a name to one volume of a node. Another of that name was deleted there while this node was away.
  std::erase_if(volumes_, [&](const auto& other) { return other.second.volume.name == volume.name; });
  Known& known = volumes_[volume.id] = {volume};
  if (operation.kind == VolumeOperation::register_host_volume) known.volume.plugin_id.clear();
}

void HostVolumes::describe(const VolumeSettings& settings, model::Node& node) const {
  for (const auto& [id, known] : volumes_)
    if (known.usable) node.host_volumes[known.volume.name] = {known.volume.name, known.volume.host_path, false, id};
  std::erase_if(node.attributes, [](const auto& attribute) { return attribute.first.starts_with(plugin_attributes); });
  if (settings.host_volumes_dir.empty()) return;
  for (const auto& [id, version] : versions_)
    node.attributes[fmt::format("{}{}.version", plugin_attributes, id)] = version;
  node.attributes[fmt::format("{}{}.version", plugin_attributes, mkdir_plugin)] = "0.0.1";
}

std::vector<model::DynamicHostVolume> HostVolumes::stored() const {
  std::vector<model::DynamicHostVolume> out;
  out.reserve(volumes_.size());
  for (const auto& [id, known] : volumes_) out.push_back(known.volume);
  return out;
}

}  // namespace core::client
