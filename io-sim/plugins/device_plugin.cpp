#include "io-sim/plugins/device_plugin.hpp"

#include <algorithm>
#include <chrono>

#include "io-sim/host/task_life.hpp"

namespace io_sim::plugins {
namespace {

using DeviceGroups = std::vector<core::model::NodeDeviceGroup>;

Message attribute_message(const core::model::DeviceAttribute& attribute) {
  Message out;
  if (attribute.float_value) out.real(1, *attribute.float_value);
  if (attribute.int_value) out.number(2, *attribute.int_value);
  if (attribute.string_value) out.text(3, *attribute.string_value);
  if (attribute.bool_value) out.number(4, *attribute.bool_value ? 1 : 0);
  return out.text(5, attribute.unit);
}

Message device_fingerprint(const DeviceGroups& groups) {
  Message out;
  for (const core::model::NodeDeviceGroup& group : groups) {
    Message one = Message().text(1, group.vendor).text(2, group.type).text(3, group.name);
    for (const core::model::NodeDevice& device : group.instances) {
      Message detected =
          Message().text(1, device.id).number(2, device.healthy ? 1 : 0).text(3, device.health_description);
      if (device.locality) detected.part(4, Message().text(1, device.locality->pci_bus_id));
      one.part(4, detected);
    }
    for (const auto& [name, value] : group.attributes) one.entry(5, name, attribute_message(value).bytes());
    out.part(1, one);
  }
  return out;
}

}  // namespace

DeviceGroups DevicePlugin::present() const {
  DeviceGroups out = installed_;
  for (core::model::NodeDeviceGroup& group : out)
    for (const auto& [id, trouble] : troubles_) {
      const auto device = std::ranges::find(group.instances, id, &core::model::NodeDevice::id);
      if (device == group.instances.end()) continue;
      device->healthy = false;
      device->health_description = "simulated device failure";
      if (trouble == DeviceTrouble::vanished) group.instances.erase(device);
    }
  std::erase_if(out, [](const auto& group) { return group.instances.empty(); });
  return out;
}

void DevicePlugin::serve(const Call& call, const Fields& request) {
  if (call.method == "Reserve") return reserve(call, request.texts(1));
  if (call.method == "Stats") return send_statistics(call, request.duration(1));
  if (call.method != "Fingerprint")
    return call.respond({.status = Status::unimplemented, .error = "unknown method " + call.method});
  std::erase_if(streams_, [](const Call& stream) { return !stream.is_open(); });
  streams_.push_back(call);
  call.respond(Response::next(device_fingerprint(present())));
}

void DevicePlugin::reserve(const Call& call, const std::vector<std::string>& ids) const {
  const DeviceGroups groups = present();
  Message reservation;
  for (const std::string& id : ids) {
    const auto group = std::ranges::find_if(groups, [&](const auto& one) {
      return std::ranges::count(one.instances, id, &core::model::NodeDevice::id) > 0;
    });
    if (group == groups.end()) return call.respond(Response::failure("unknown device IDs: " + id));
    const std::string path = device_path(group->vendor, id);
    std::string variable = std::string(device_variable_prefix) + group->vendor + '_' + id;
    std::ranges::replace_if(variable, [](char c) { return c < '0' || (c > '9' && c < 'A') || c > 'z'; }, '_');
    reservation.entry(1, variable, path).part(3, Message().text(1, path).text(2, path).text(3, "rw"));
  }
  call.respond(Response::of(Message().part(1, reservation)));
}

void DevicePlugin::send_statistics(const Call& call, core::Duration interval) const {
  const Message temperature = Message().part(3, Message().number(1, 40)).text(7, "C").text(8, "Temperature");
  const Message statistics =
      Message().part(1, temperature).part(2, Message().entry(2, "Temperature", temperature.bytes()));
  Message out;
  for (const core::model::NodeDeviceGroup& group : present()) {
    Message one = Message().text(1, group.vendor).text(2, group.type).text(3, group.name);
    for (const core::model::NodeDevice& device : group.instances) one.entry(4, device.id, statistics.bytes());
    out.part(1, one);
  }
  call.respond(Response::next(out));
  link_.after(std::max<core::Duration>(interval, std::chrono::milliseconds(100)), [this, call, interval] {
    if (call.is_open()) send_statistics(call, interval);
  });
}

void DevicePlugin::flood(std::size_t times) {
  for (const Call& stream : streams_)
    stream.respond({.messages = std::vector(times, device_fingerprint(present()).bytes()), .done = false});
}

std::string DevicePlugin::untrue_message(const std::string& method, Stream& chance) const {
  if (method != "Fingerprint") return "";
  DeviceGroups groups = installed_;
  core::model::NodeDeviceGroup& first = groups.front();
  const std::uint64_t kind = chance.below(4);
  if (kind == 0 && !first.instances.empty())
    first.instances.push_back(core::model::NodeDevice(first.instances.front()));
  if (kind == 1) first.vendor.clear();
  if (kind == 2) first.attributes["speed"] = {.string_value = "high", .unit = "furlongs"};
  if (kind == 3) groups.push_back(core::model::NodeDeviceGroup(first));
  return device_fingerprint(groups).bytes();
}

void DevicePlugin::break_device(const std::string& id, DeviceTrouble trouble) {
  troubles_[id] = trouble;
  has_had_faults_ = true;
  flood(1);
}

void DevicePlugin::mend_device(const std::string& id) {
  if (std::erase_if(troubles_, [&](const auto& one) { return id.empty() || one.first == id; }) > 0) flood(1);
}

}  // namespace io_sim::plugins
