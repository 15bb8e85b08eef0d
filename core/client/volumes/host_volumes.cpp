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

void HostVolumes::fingerprint(Turn& turn) {
  if (settings_.plugin_dir.empty()) return;
  calls_.cancel(listing_);
  listing_ = send<world::ProgramRan>(turn, calls_, volume_helper({"plugins", settings_.plugin_dir}),
                                     "the list of host volume plugins",
                                     [this](Turn& next, const world::ProgramRan& ran) { plugins_listed(next, ran); });
}

void HostVolumes::plugins_listed(Turn& turn, const world::ProgramRan& ran) {
  const auto listed = helper_result(ran);
  if (!listed) return warn_of_volume(turn, "error finding host volume plugins", {{"error", listed.error()}});
  std::set<std::string> ids;
  for (const auto name : std::views::split(*listed, '\0'))
    if (!name.empty()) ids.emplace(name.begin(), name.end());
  has_news_ |= std::erase_if(versions_, [&](const auto& known) { return !ids.contains(known.first); }) > 0;
  for (const std::string& id : ids)
    send<world::ProgramRan>(
        turn, calls_, fingerprint_program(settings_, id), "the version of the host volume plugin " + id,
        [this, id](Turn& next, const world::ProgramRan& result) { plugin_fingerprinted(next, id, result); });
}

void HostVolumes::plugin_fingerprinted(Turn& turn, const std::string& plugin_id, const world::ProgramRan& ran) {
  versions_.erase(plugin_id);
  if (const auto version = read_fingerprint(ran))
    versions_[plugin_id] = *version;
  else
    warn_of_volume(turn, "error fingerprinting host volume plugin",
                   {{"plugin_id", plugin_id}, {"error", version.error()}});
  has_news_ = true;
}

void HostVolumes::call(world::HostToken token, VolumeOperation operation, const model::DynamicHostVolume& volume) {
  queues_[volume.id].push_back({token, operation, volume});
}

void HostVolumes::operation_ran(Turn& turn, const std::string& volume_id, const world::ProgramRan& ran) {
  --running_;
  Operation& operation = queues_.at(volume_id).front();
  finish(operation, read_outcome(settings_, operation.kind, ran, operation.volume));
  if (!operation.error.empty())
    warn_of_volume(turn, operation.call ? "error with host volume plugin" : "failed to restore host volume",
                   {{"volume_id", volume_id}, {"error", operation.error}, {"stderr", ran.errors}});
}

void HostVolumes::advance(Turn& turn) {
  for (auto& [id, queue] : queues_)
    while (!queue.empty()) {
      Operation& first = queue.front();
      if (!first.started && running_ < max_running_plugins) start(turn, first);
      if (!first.record || *first.record > records_.saved) break;
      if (first.call)
        turn.effects.volume_answers.push_back(
            {*first.call, first.error.empty() ? wire::rpc::VolumeResult(wire::protobuf::encode(first.volume))
                                              : std::unexpected(first.error)});
      queue.pop_front();
      has_news_ = true;
    }
  std::erase_if(queues_, [](const auto& entry) { return entry.second.empty(); });
}

void HostVolumes::start(Turn& turn, Operation& operation) {
  operation.started = true;
  // A volume without a plugin was registered for an existing path, so deleting the volume leaves the path untouched.
  if (operation.kind == VolumeOperation::delete_host_volume && operation.volume.plugin_id.empty())
    return finish(operation, "");
  auto program = host_volume_program(settings_, operation.kind, operation.volume);
  if (!program) return finish(operation, std::move(program.error()));
  ++running_;
  send<world::ProgramRan>(
      turn, calls_, std::move(*program), "the plugin of host volume " + operation.volume.id,
      [this, id = operation.volume.id](Turn& next, const world::ProgramRan& ran) { operation_ran(next, id, ran); });
}

void HostVolumes::finish(Operation& operation, std::string error) {
  const model::DynamicHostVolume& volume = operation.volume;
  operation.error = std::move(error);
  operation.record = 0;
  if (!operation.call) {
    if (volumes_.contains(volume.id)) volumes_[volume.id] = {volume, operation.error.empty()};
    return;
  }
  if (!operation.error.empty()) return;
  operation.record = ++records_.changed;
  volumes_.erase(volume.id);
  if (operation.kind == VolumeOperation::delete_host_volume) return;
  // Volume names are unique per node, so an older volume with this name must have been deleted while the node was
  // disconnected. Remove its record.
  std::erase_if(volumes_, [&](const auto& other) { return other.second.volume.name == volume.name; });
  Known& known = volumes_[volume.id] = {volume};
  if (operation.kind == VolumeOperation::register_host_volume) known.volume.plugin_id.clear();
}

void HostVolumes::describe(model::Node& node) const {
  for (const auto& [id, known] : volumes_)
    if (known.usable) node.host_volumes[known.volume.name] = {known.volume.name, known.volume.host_path, false, id};
  node.attributes.erase_if([](const auto& attribute) { return attribute.first.starts_with(plugin_attributes); });
  if (settings_.host_volumes_dir.empty()) return;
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
