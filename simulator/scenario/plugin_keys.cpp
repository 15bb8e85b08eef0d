// The scenario keys for external drivers and devices, and for their faults.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/model/device_attribute.hpp"
#include "io-sim/plugins/faults.hpp"
#include "simulator/drive/generated/mix.hpp"
#include "simulator/scenario/groups.hpp"
#include "simulator/scenario/host_keys.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/plugins.hpp"

namespace simulator {
namespace {

class DeviceAttributeShape final : public Shape {
 public:
  void read(const yaml::Value& value, void* into, Reading& reading) const override {
    if (value.scalar() == nullptr) return reading.fail(value.place, value.describe(), wanted());
    *static_cast<core::model::DeviceAttribute*>(into) = core::model::parse_device_attribute(*value.scalar());
  }
  std::string wanted() const override {
    return "a number with an optional unit such as 16 GiB, a boolean, or a string";
  }
  std::string kind() const override { return "value"; }
  boost::json::object schema(Definitions& /*definitions*/) const override {
    return {{"type", boost::json::array{"string", "number", "boolean"}}};
  }
};

void require_known(const std::string& name, const std::vector<std::string_view>& known, Place place, Reading& reading) {
  if (std::ranges::count(known, name) == 0)
    reading.fail(place, fmt::format("\"{}\"", name), one_of(known), nearest(name, known));
}

void check_device_model(DevicePlan& plan, const yaml::Value& value, Reading& reading) {
  if (plan.count.high > max_devices_of_a_model)
    reading.fail(place_of(value, "count"), fmt::format("{} devices", plan.count.high),
                 fmt::format("at most {}", max_devices_of_a_model));
  if (value_of(value, "ids") != nullptr && value_of(value, "count") != nullptr)
    reading.fail(place_of(value, "ids"), R"(both "count" and "ids")", "only one of them");
  for (const std::string& id : plan.unhealthy)
    if (std::ranges::count(plan.ids, id) == 0)
      reading.fail(place_of(value, "unhealthy"), fmt::format("\"{}\"", id), "one of \"ids\"");
}

void check_plugin_fault(PluginFault& fault, const yaml::Value& value, Reading& reading) {
  std::vector<std::string_view> kinds;
  for (const io_sim::plugins::FaultRow& row : io_sim::plugins::fault_rows) kinds.push_back(row.name);
  for (const std::string& kind : fault.how.all) require_known(kind, kinds, place_of(value, "how"), reading);
  const auto& methods = io_sim::plugins::fault_methods;
  for (const std::string& method : fault.during.all)
    require_known(method, {methods.begin(), methods.end()}, place_of(value, "during"), reading);
}

void check_device_ids(const MachinePlan& machine, Place place, Reading& reading) {
  std::set<std::pair<std::string, std::string>> seen;  // vendor and ID
  for (const auto& [name, plan] : machine.devices) {
    const core::model::NodeDeviceGroup group = device_group(name, plan, plan.count.high);
    if (group.vendor.empty() || group.type.empty() || group.name.empty())
      return reading.fail(place, fmt::format("\"{}\"", name), "VENDOR/TYPE/MODEL, such as nvidia/gpu/T4");
    if (std::ranges::count(machine.drivers, group.vendor) > 0)
      return reading.fail(place, fmt::format("\"{}\" as a driver and as a vendor", group.vendor), "different names");
    for (const core::model::NodeDevice& device : group.instances)
      if (!seen.emplace(group.vendor, device.id).second)
        return reading.fail(place, fmt::format("two devices of {} with the ID \"{}\"", group.vendor, device.id),
                            "a different ID for each device of a vendor");
  }
}

std::vector<const MachinePlan*> machines_of(const ClusterPlan& cluster) {
  std::vector<const MachinePlan*> out{&cluster.machine};
  for (const NodeGroup& group : cluster.clients)
    if (group.machine) out.push_back(&*group.machine);
  for (const auto& [name, node] : cluster.nodes)
    if (node.machine) out.push_back(&*node.machine);
  return out;
}

}  // namespace

const Shape& word_shape(core::model::DeviceAttribute*) {
  static const DeviceAttributeShape shape;
  return shape;
}

void check_plugins(const MachinePlan& machine, const yaml::Value& value, Reading& reading) {
  for (const std::string& name : machine.drivers) {
    if (!is_external_driver(name))
      reading.fail(place_of(value, "drivers"), fmt::format("the built-in driver \"{}\"", name), "another name");
    if (std::ranges::count(machine.drivers, name) > 1)
      reading.fail(place_of(value, "drivers"), fmt::format("\"{}\" twice", name), "each driver once");
  }
  check_device_ids(machine, place_of(value, "devices"), reading);
}

void check_plugin_names(const Scenario& scenario, const yaml::Value& root, Reading& reading) {
  std::vector<std::string_view> drivers(generated::task_drivers.begin(), generated::task_drivers.end());
  std::set<std::string> plugins;
  std::vector<core::model::NodeDeviceGroup> devices;
  for (const MachinePlan* const machine : machines_of(scenario.cluster)) {
    drivers.insert(drivers.end(), machine->drivers.begin(), machine->drivers.end());
    plugins.insert(machine->drivers.begin(), machine->drivers.end());
    for (const auto& [name, plan] : machine->devices)
      plugins.insert(devices.emplace_back(device_group(name, plan, 0)).vendor);
  }
  if (const yaml::Value* const workload = value_of(root, "workload"); workload != nullptr && scenario.workload)
    for (const std::string& name : scenario.workload->drivers)
      require_known(name, drivers, place_of(*workload, "drivers"), reading);
  each_action(scenario, [&](Place place, const Action& action) {
    if (!reading.must_match(place)) return;
    const auto* const fault = core::base::get_if<PluginFault>(&action);
    if (fault != nullptr && plugins.empty())
      reading.fail(place, "a plugin fault without plugins", R"("drivers" or "devices" in "machine")");
    if (fault != nullptr && !fault->plugin.empty())
      require_known(fault->plugin, {plugins.begin(), plugins.end()}, place, reading);
    const auto* const broken = core::base::get_if<DeviceFault>(&action);
    if (broken != nullptr && std::ranges::none_of(devices, [&](const auto& group) { return is_meant(*broken, group); }))
      reading.fail(place, "a device fault that matches no device", R"(such a device in "devices" of "machine")");
  });
}

void describe(Keys<DevicePlan>& keys) {
  keys.named("the devices of one model")
      .key("count", &DevicePlan::count, "number of devices, whose IDs are MODEL-0, MODEL-1 and so on (default: 1)")
      .key("ids", &DevicePlan::ids, "the devices' IDs, in place of \"count\"")
      .key("unhealthy", &DevicePlan::unhealthy, "those of \"ids\" that are unhealthy throughout")
      .key("attributes", &DevicePlan::attributes, "attributes for constraints and affinities, such as memory: 16 GiB")
      .check(check_device_model);
}

void describe(Keys<PluginFault>& keys) {
  keys.named("the \"plugin_fault\" action")
      .key("plugin_fault", &PluginFault::who, "makes a driver or device plugin on each of these machines misbehave")
      .required()
      .key("how", &PluginFault::how,
           "crash, hang, no_start, slow_start, forget, refuse, flood or lie; one is drawn from a list (default: all)")
      .key("plugin", &PluginFault::plugin, "the name of a driver, or a vendor of devices (default: one is drawn)")
      .key("during", &PluginFault::during,
           "a call such as StartTask; the fault begins between its effect and its response, but refuse and lie begin "
           "at once, for this call only; one is drawn from a list")
      .place(&PluginFault::place)
      .check(check_plugin_fault);
}

void describe(Keys<DeviceFault>& keys) {
  keys.named("the \"device_fault\" action")
      .key("device_fault", &DeviceFault::who,
           "makes devices of each of these machines unhealthy; their tasks keep running")
      .required()
      .key("device", &DeviceFault::device,
           "the devices to choose from, named as in a job's device block (default: all)")
      .key("instances", &DeviceFault::instances, "how many devices fail on each machine (default: 1)")
      .key("vanishes", &DeviceFault::vanishes, "the devices disappear instead")
      .place(&DeviceFault::place);
}

}  // namespace simulator
