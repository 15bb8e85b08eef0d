#include "core/client/devices/devices.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/client/devices/device_stats.hpp"
#include "core/model/device_use.hpp"

namespace core::client {
namespace {

// Drops the statistics of devices that are not in `group`.
model::DeviceGroupStats stats_within(const model::NodeDeviceGroup& group, model::DeviceGroupStats stats) {
  boost::json::object instances;
  for (const model::NodeDevice& device : group.instances)
    if (boost::json::value* const found = stats.instances.if_contains(device.id))
      instances[device.id] = std::move(*found);
  stats.instances = std::move(instances);
  return stats;
}

}  // namespace

Devices::Devices(const Config& config, Calls& calls, const Store& store, LocalNode& node)
    : node_(node), known_(calls, store) {
  for (const plugins::Program& program : config.external.programs)
    plugins_.try_emplace(program.label, program.label, config.device_stats_interval);
}

void Devices::on(Turn& turn, const ClientStarted& started) {
  has_started_ = true;
  for (StoredPluginDevices& stored : known_.load(*started.stored).plugins)
    if (const auto found = plugins_.find(stored.plugin); found != plugins_.end())
      found->second.remember(std::move(stored.groups));
  if (!plugins_.empty() || !started.stored->devices.empty()) publish(turn);
}

void Devices::on(Turn& turn, const PluginReady& ready) {
  const auto found = plugins_.find(ready.plugin.label);
  if (found == plugins_.end()) return;
  if (ready.plugin.kind == plugins::Kind::device) return found->second.ready(turn, ready.plugin.id);
  plugins_.erase(found);
  publish(turn);
}

void Devices::on(Turn& turn, const world::PluginAnswered& event) {
  for (auto& [label, plugin] : plugins_) plugin.handle(turn, event);
}

// The reason is repeated for each process, because the events of a restart push older ones out of the node's list.
void Devices::on(Turn& turn, const world::PluginEnded& event) {
  for (auto& [label, plugin] : plugins_)
    if (const std::string reason = plugin.handle(turn, event); !reason.empty())
      node_.add_event(turn, "Device", fmt::format("Device plugin {}: {}", label, reason), {{"plugin", label}});
}

void Devices::wake(Turn& turn) {
  bool has_changed = false;
  for (auto& [label, plugin] : plugins_) has_changed = plugin.wake(turn) || has_changed;
  if (has_changed) publish(turn);
  known_.wake(turn);
}

Instant Devices::deadline() const {
  Instant earliest = known_.deadline();
  for (const auto& [label, plugin] : plugins_) earliest = std::min(earliest, plugin.deadline());
  return earliest;
}

// Plugins are added in the order of their labels, so the same one wins a conflict after each restart.
void Devices::publish(Turn& turn) {
  if (!has_started_) return;
  offered_ = {};
  StoredDevices stored;
  for (const auto& [label, plugin] : plugins_) {
    for (const model::NodeDeviceGroup& group : plugin.offered()) offered_.add(label, group);
    if (!plugin.offered().empty()) stored.plugins.push_back({label, plugin.offered()});
    report(turn, label, plugin.problem());
  }
  report(turn, "", offered_.get().problem());
  known_.set(std::move(stored));
  node_.change(turn, [&](model::Node& node) { node.node_resources.devices = offered_.get().groups; });
  turn.tell(DevicesDetected{});
}

void Devices::report(Turn& turn, const std::string& plugin, const std::string& problem) {
  if (std::exchange(reported_problems_[plugin], problem) == problem || problem.empty()) return;
  std::string message =
      plugin.empty() ? "Devices were ignored: " + problem : fmt::format("Device plugin {}: {}", plugin, problem);
  turn.log(world::LogLevel::warn, "problem with devices", {{"error", message}}, "client.device_mgr");
  std::map<std::string, std::string> details;
  if (!plugin.empty()) details["plugin"] = plugin;
  node_.add_event(turn, "Device", std::move(message), std::move(details));
}

// A plugin is asked once for all of a task's devices, because it answers with one list in one variable, as in
// NVIDIA_VISIBLE_DEVICES.
Devices::Route Devices::route(const std::vector<model::AllocatedDevice>& wanted) const {
  const auto waits_for = [](const auto& entry) {
    return Route{.problem = fmt::format("the device plugin {} {}", entry.first, entry.second.outage()),
                 .may_pass = true};
  };
  std::map<std::string, std::vector<std::string>> ids;
  for (const model::AllocatedDevice& group : wanted)
    for (const std::string& id : group.device_ids) {
      const std::string* const label = offered_.plugin_of(group, id);
      const auto plugin = label != nullptr
                              ? plugins_.find(*label)
                              : std::ranges::find_if(plugins_, [](const auto& entry) { return !entry.second.is_up(); });
      if (plugin == plugins_.end())
        return {.problem = fmt::format("no device plugin reports device {} of {}", id, model::device_name(group))};
      if (!plugin->second.is_up()) return waits_for(*plugin);
      ids[plugin->first].push_back(id);
    }
  Route out;
  for (auto& [label, of_plugin] : ids) out.requests.push_back({.plugin = label, .ids = std::move(of_plugin)});
  return out;
}

bool Devices::is_any_starting() const {
  return std::ranges::any_of(plugins_, [](const auto& entry) { return entry.second.is_starting(); });
}

bool Devices::awaits_known_devices() const {
  return std::ranges::any_of(
      plugins_, [](const auto& entry) { return entry.second.is_starting() && !entry.second.offered().empty(); });
}

std::vector<model::DeviceGroupStats> Devices::stats() const {
  std::vector<model::DeviceGroupStats> out;
  const std::vector<model::NodeDeviceGroup>& groups = offered_.get().groups;
  for (const auto& [label, plugin] : plugins_) {
    auto measured = read_device_stats(plugin.stats());
    if (!measured) continue;
    std::map<std::string, model::DeviceGroupStats> by_group;
    for (model::DeviceGroupStats& one : *measured) {
      const std::string name = fmt::format("{}/{}/{}", one.vendor, one.type, one.name);
      by_group.try_emplace(name, std::move(one));
    }
    for (std::size_t place = 0; place < groups.size(); ++place)
      if (const auto found = by_group.find(model::device_name(groups[place]));
          found != by_group.end() && offered_.plugins()[place] == label)
        out.push_back(stats_within(groups[place], std::move(found->second)));
  }
  return out;
}

}  // namespace core::client
