#include "simulator/worlds/leader/model_plugins.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

namespace simulator::quick {
namespace {

namespace model = core::model;

struct DeviceModel {
  const char* vendor;
  const char* type;
  const char* name;
  std::int64_t memory_gib;
  std::size_t percent;  // of the nodes
};
constexpr std::array device_models{
    DeviceModel{"nvidia", "gpu", "T4", 16, 70}, DeviceModel{"nvidia", "gpu", "A100", 40, 35},
    DeviceModel{"amd", "gpu", "MI50", 32, 20}, DeviceModel{"amd", "fpga", "U250", 64, 15}};

// As on a real client, only a healthy driver has its attribute. The scheduler relies on that: it judges the drivers
// once for all nodes that have the same attributes.
void set_driver_health(model::Node& node, const std::string& driver, bool is_healthy) {
  node.drivers[driver].detected = true;
  node.drivers[driver].healthy = is_healthy;
  if (is_healthy)
    node.attributes["driver." + driver] = "1";
  else
    node.attributes.erase("driver." + driver);
}

// An empty ID stands for all devices of the vendor. A device that has vanished is put back.
void set_device_health(model::Node& node, const std::vector<model::NodeDeviceGroup>& like, const std::string& vendor,
                       const std::string& id, bool is_healthy) {
  for (std::size_t place = 0; place < like.size(); ++place)
    for (const model::NodeDevice& device : like[place].instances) {
      if (like[place].vendor != vendor || (!id.empty() && device.id != id)) continue;
      std::vector<model::NodeDevice>& instances = node.node_resources.devices[place].instances;
      std::erase_if(instances, [&](const model::NodeDevice& one) { return one.id == device.id; });
      instances.push_back({device.id, is_healthy});
      std::ranges::sort(instances, {}, &model::NodeDevice::id);
    }
}

}  // namespace

std::string add_plugins(model::Node& node, core::Rng& rng) {
  const auto below = [&](std::uint64_t bound) { return rng.below(bound); };
  generated::Dice dice(below);
  std::string text;
  if (dice.chance(80)) {
    set_driver_health(node, external_driver, true);
    text += "the external driver; ";
  }
  for (const DeviceModel& one : device_models) {
    if (!dice.chance(one.percent)) continue;
    model::NodeDeviceGroup group{one.vendor, one.type, one.name};
    group.attributes["memory"] = {.int_value = one.memory_gib, .unit = "GiB"};
    if (one.memory_gib > 16) group.attributes["ecc"] = {.bool_value = one.memory_gib > 32};
    const std::size_t count = 1 + dice.below(4);
    for (std::size_t number = 0; number < count; ++number)
      group.instances.push_back({fmt::format("{}-{}", one.name, number), true});
    text += fmt::format("{} of {}/{}/{}; ", count, one.vendor, one.type, one.name);
    node.node_resources.devices.push_back(std::move(group));
  }
  return text.empty() ? "no plugins" : text.substr(0, text.rfind(';'));
}

void play_outage(const generated::DeviceOutage& outage, ModelClient& client, Agenda& agenda) {
  const std::vector<model::NodeDeviceGroup> before = client.node().node_resources.devices;
  client.edit_node([&](model::Node& node) {
    set_device_health(node, before, outage.vendor, outage.id, false);
    for (model::NodeDeviceGroup& group : node.node_resources.devices)
      std::erase_if(group.instances,
                    [&](const model::NodeDevice& one) { return outage.vanishes && one.id == outage.id; });
  });
  agenda.after(outage.lasts, [&client, before, outage] {
    client.edit_node([&](model::Node& node) { set_device_health(node, before, outage.vendor, outage.id, true); });
  });
}

// Servers see every fault of a plugin in the same way: its driver or its devices are unhealthy.
void play_outage(const generated::PluginOutage& outage, ModelClient& client, Agenda& agenda) {
  const auto set_health = [&client, name = outage.fault.plugin](bool is_healthy) {
    client.edit_node([&](model::Node& node) {
      if (node.drivers.contains(name)) set_driver_health(node, name, is_healthy);
      set_device_health(node, client.node().node_resources.devices, name, "", is_healthy);
    });
  };
  set_health(false);
  agenda.after(outage.lasts, [set_health] { set_health(true); });
}

}  // namespace simulator::quick
