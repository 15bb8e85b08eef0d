#include "simulator/drive/generated/devices.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace simulator::generated {
namespace {

namespace json = boost::json;
namespace model = core::model;

struct GroupOnNode {
  const model::Node* node;
  const model::NodeDeviceGroup* group;
};

std::vector<GroupOnNode> device_groups_of(const Nodes& nodes) {
  std::vector<GroupOnNode> out;
  for (const auto& node : nodes)
    for (const model::NodeDeviceGroup& group : node->node_resources.devices)
      if (!group.instances.empty()) out.push_back({node.get(), &group});
  return out;
}

json::object device_comparison(std::string_view property, std::string_view operand, std::string_view value) {
  return {{"LTarget", fmt::format("${{device.{}}}", property)}, {"Operand", operand}, {"RTarget", value}};
}

// Sizes are sometimes written in another unit than the device's own.
json::object draw_attribute_comparison(Dice& dice, const std::string& name, const model::DeviceAttribute& value) {
  const std::string property = "attr." + name;
  if (value.string_value) return device_comparison(property, dice.one_of({"=", "!="}), *value.string_value);
  if (value.bool_value) return device_comparison(property, "=", dice.one_of({"true", "false"}));
  const char* const operand = dice.one_of({">=", ">=", "<=", "=", ">", "<"});
  if (value.int_value && value.unit == "GiB" && dice.chance(50))
    return device_comparison(property, operand, fmt::format("{} MiB", *value.int_value * 1024));
  const std::string number =
      value.int_value ? std::to_string(*value.int_value) : fmt::format("{}", value.float_value.value_or(0));
  return device_comparison(property, operand, value.unit.empty() ? number : number + ' ' + value.unit);
}

json::object draw_device_comparison(Dice& dice, const model::NodeDeviceGroup& group) {
  const std::size_t kind = dice.below(6);
  if (kind == 1) {
    const std::string& first = dice.pick(group.instances).id;
    return device_comparison("ids", "set_contains_any", first + ',' + dice.pick(group.instances).id);
  }
  if (kind == 2) return device_comparison("vendor", "=", group.vendor);
  if (kind == 0 || group.attributes.empty()) return device_comparison("model", dice.one_of({"=", "!="}), group.name);
  const auto& [name, value] =
      *std::next(group.attributes.begin(), static_cast<long>(dice.below(group.attributes.size())));
  return draw_attribute_comparison(dice, name, value);
}

json::object draw_device_request(Dice& dice, const std::vector<GroupOnNode>& groups) {
  const model::NodeDeviceGroup& group = *dice.pick(groups).group;
  const std::string kind = group.vendor + '/' + group.type;
  const std::string name = dice.one_of({group.type, group.type, kind, kind + '/' + group.name});
  json::object out{{"Name", name}, {"Count", dice.one_of({1, 1, 1, 1, 2, 2, 3})}};
  if (dice.chance(35)) out["Constraints"].emplace_array().push_back(draw_device_comparison(dice, group));
  if (!dice.chance(30)) return out;
  json::object affinity = draw_device_comparison(dice, *dice.pick(groups).group);
  affinity["Weight"] = dice.one_of({50, 100, -50});
  out["Affinities"].emplace_array().push_back(std::move(affinity));
  return out;
}

core::Duration draw_outage(Dice& dice) { return std::chrono::seconds(dice.one_of({5, 20, 20, 45, 100})); }

}  // namespace

void draw_device_requests(const Drawing& drawing, json::object& task) {
  const std::vector<GroupOnNode> groups = device_groups_of(drawing.nodes);
  if (groups.empty() || !drawing.dice.chance(task.at("Name") == "main" ? 80 : 15)) return;
  json::array& requests = task.at("Resources").as_object()["Devices"].emplace_array();
  requests.push_back(draw_device_request(drawing.dice, groups));
  if (drawing.dice.chance(15)) requests.push_back(draw_device_request(drawing.dice, groups));
}

Drawn break_device(Scene& scene) {
  const std::vector<GroupOnNode> groups = device_groups_of(scene.nodes);
  if (groups.empty()) return std::nullopt;
  const auto [node, group] = scene.dice.pick(groups);
  const DeviceOutage outage{node->name, group->vendor, scene.dice.pick(group->instances).id, scene.dice.chance(40),
                            draw_outage(scene.dice)};
  return Step{fmt::format("device {} of {} {} for {}s", outage.id, node->name,
                          outage.vanishes ? "vanishes" : "is unhealthy", outage.lasts / std::chrono::seconds(1)),
              outage};
}

Drawn break_plugin(Scene& scene) {
  using io_sim::plugins::FaultKind;
  Dice& dice = scene.dice;
  const model::Node& node = *dice.pick(scene.nodes);
  std::vector<std::string> names;
  for (const std::string& driver : scene.mix.drivers)
    if (node.drivers.contains(driver) && std::ranges::count(task_drivers, driver) == 0) names.push_back(driver);
  const bool is_driver = !names.empty() && (node.node_resources.devices.empty() || dice.chance(65));
  if (!is_driver && node.node_resources.devices.empty()) return std::nullopt;
  PluginOutage outage{node.name, {is_driver ? dice.pick(names) : dice.pick(node.node_resources.devices).vendor}};
  outage.fault.kind = static_cast<FaultKind>(dice.below(io_sim::plugins::fault_rows.size()));
  if (dice.chance(50))
    outage.fault.during =
        is_driver
            ? dice.one_of({"StartTask", "StartTask", "StartTask", "StopTask", "DestroyTask", "WaitTask", "RecoverTask"})
            : dice.one_of({"Reserve", "Reserve", "Fingerprint"});
  outage.lasts = draw_outage(dice);
  return Step{fmt::format("for {}s, the plugin {} of {} {}", outage.lasts / std::chrono::seconds(1),
                          outage.fault.plugin, node.name, outage.fault.text()),
              outage};
}

Drawn restart_agent(Scene& scene) {
  const std::string& name = scene.dice.pick(scene.nodes)->name;
  if (scene.desk.away.contains(name)) return std::nullopt;
  return Step{"the agent of " + name + " restarts", RestartAgent{name}};
}

}  // namespace simulator::generated
