#include "simulator/scenario/plugins.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/drivers/driver.hpp"
#include "core/model/device_use.hpp"
#include "core/scheduler/device_requests.hpp"

namespace simulator {

namespace model = core::model;

model::NodeDeviceGroup device_group(const std::string& name, const DevicePlan& plan, std::uint64_t count) {
  model::NodeDeviceGroup out;
  const std::size_t first = name.find('/');
  const std::size_t second = first == std::string::npos ? first : name.find('/', first + 1);
  if (second == std::string::npos) return out;
  out = {
      name.substr(0, first), name.substr(first + 1, second - first - 1), name.substr(second + 1), {}, plan.attributes};
  for (const std::string& id : plan.ids) out.instances.push_back({id, std::ranges::count(plan.unhealthy, id) == 0});
  for (std::uint64_t number = 0; plan.ids.empty() && number < count; ++number)
    out.instances.push_back({fmt::format("{}-{}", out.name, number), true});
  return out;
}

std::map<std::string, DevicePlan> device_plans(const std::vector<model::NodeDeviceGroup>& groups) {
  std::map<std::string, DevicePlan> out;
  for (const model::NodeDeviceGroup& group : groups)
    for (const model::NodeDevice& device : group.instances) {
      DevicePlan& plan =
          out.try_emplace(model::device_name(group), DevicePlan{.attributes = group.attributes}).first->second;
      plan.ids.push_back(device.id);
      if (!device.healthy) plan.unhealthy.push_back(device.id);
    }
  return out;
}

// Serves one instance after the other, so that it makes the scheduler's choices.
std::optional<std::int64_t> instances_served(const model::TaskGroup& group,
                                             const std::vector<model::NodeDeviceGroup>& devices) {
  const core::scheduler::DeviceRequests requests(group);
  if (requests.empty()) return std::nullopt;
  model::Node node;
  node.node_resources.devices = devices;
  const core::scheduler::Holdings none(node);
  for (std::int64_t served = 0;; ++served) {
    const auto offer = requests.offer(node, none);
    if (!offer) return served;
    for (const auto& [task, given] : offer->by_task) take_devices(node.node_resources.devices, given);
  }
}

void take_devices(std::vector<model::NodeDeviceGroup>& devices, const model::AllocatedDevice& taken) {
  for (model::NodeDeviceGroup& group : devices)
    for (model::NodeDevice& device : group.instances)
      if (group.vendor == taken.vendor && group.type == taken.type &&
          std::ranges::count(taken.device_ids, device.id) > 0)
        device.healthy = false;
}

bool is_meant(const DeviceFault& fault, const model::NodeDeviceGroup& group) {
  return fault.device.empty() || model::names_group(fault.device, group);
}

bool is_external_driver(std::string_view name) { return core::drivers::find_row(name) == nullptr; }

}  // namespace simulator
