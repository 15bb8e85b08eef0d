#include "simulator/tools/try/devices.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/model/device_attribute.hpp"
#include "core/model/device_use.hpp"
#include "core/scheduler/device_requests.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/scenario/needs/node_properties.hpp"
#include "simulator/scenario/plugins.hpp"

namespace simulator::trial {
namespace {

namespace json = boost::json;
namespace model = core::model;

constexpr const char* ids_target = "${device.ids}";

std::vector<std::string> parts_of(const std::string& text, char separator) {
  std::vector<std::string> out;
  for (const auto part : std::views::split(text, separator)) out.emplace_back(part.begin(), part.end());
  return out;
}

std::int64_t instances_at_peak(const model::Job& job, const model::TaskGroup& group) {
  return count_of(group) == 0 ? 0 : runs_on_every_node(job) ? 1 : count_of(group) + canaries_of(group);
}

// The inverse of parse_device_attribute().
std::string attribute_text(const model::DeviceAttribute& value) {
  if (value.string_value) return *value.string_value;
  if (value.bool_value) return *value.bool_value ? "true" : "false";
  const std::string number =
      value.int_value ? std::to_string(*value.int_value) : fmt::format("{:#}", *value.float_value);
  return value.unit.empty() ? number : number + ' ' + value.unit;
}

void set_device_property(model::NodeDeviceGroup& group, const std::string& target, const std::string& value) {
  if (target == "${device.vendor}") group.vendor = value;
  if (target == "${device.type}") group.type = value;
  if (target == "${device.model}") group.name = value;
  if (const std::string key = key_in(target, "device.attr"); !key.empty())
    group.attributes[key] = model::parse_device_attribute(value);
}

// Adds the neighbours of amounts with a unit, because bounds may be exclusive.
std::vector<std::string> device_guesses(const std::vector<model::Constraint>& constraints, const std::string& target) {
  std::vector<std::string> out = guessed_values(constraints, target, {}, 1);
  for (const model::Constraint& one : constraints) {
    const model::DeviceAttribute bound = model::parse_device_attribute(one.r_target);
    if (bound.unit.empty()) continue;
    const auto amount = bound.int_value.value_or(static_cast<std::int64_t>(bound.float_value.value_or(0)));
    for (const std::int64_t step : {1, -1}) out.push_back(fmt::format("{} {}", amount + step, bound.unit));
  }
  out.emplace_back("1");
  return out;
}

void meet_constraints(model::NodeDeviceGroup& group, const std::vector<model::Constraint>& constraints) {
  std::map<std::string, std::vector<model::Constraint>> by_target;
  for (const model::Constraint& one : constraints) by_target[one.l_target].push_back(one);
  by_target.erase(ids_target);
  for (const auto& [target, own] : by_target) {
    const auto is_met = [&](const model::Constraint& one) {
      return core::scheduler::DeviceRule(one.l_target, one.operand, one.r_target).met_by(group);
    };
    for (const std::string& guess : device_guesses(own, target))
      if (!std::ranges::all_of(own, is_met)) set_device_property(group, target, guess);
  }
}

// A block that names no model gets one of its own.
model::NodeDeviceGroup model_for(const model::RequestedDevice& request, std::size_t number) {
  std::vector<std::string> parts = parts_of(request.name, '/');
  if (parts.size() == 1) parts.insert(parts.begin(), "");
  parts.resize(std::max<std::size_t>(parts.size(), 3));
  const std::string name = fmt::format("{}", fmt::join(parts.begin() + 2, parts.end(), "/"));
  model::NodeDeviceGroup out{parts[0].empty() ? "vendor" : parts[0], parts[1].empty() ? "device" : parts[1],
                             name.empty() ? fmt::format("model-{}", number) : name};
  meet_constraints(out, request.constraints);
  return out;
}

// Devices that a constraint lists come first.
void add_instances(model::NodeDeviceGroup& group, const std::vector<model::Constraint>& constraints,
                   std::int64_t count) {
  for (const model::Constraint& one : constraints)
    for (std::string id :
         one.l_target == ids_target ? guessed_values({one}, ids_target, {}, 1) : std::vector<std::string>())
      if (!id.contains(',') && std::ranges::count(group.instances, id, &model::NodeDevice::id) == 0)
        group.instances.push_back({std::move(id), true});
  while (std::ssize(group.instances) < count)
    group.instances.push_back({fmt::format("{}-{}", group.name, group.instances.size()), true});
}

}  // namespace

std::expected<model::NodeDeviceGroup, std::string> parse_device_option(const std::string& text) {
  const auto invalid = [&](std::string_view expected) {
    return std::unexpected(fmt::format(R"(invalid --device "{}": expected {})", text, expected));
  };
  const std::vector<std::string> parts = parts_of(text, ',');
  DevicePlan plan;
  for (const std::string& setting : parts | std::views::drop(1)) {
    const std::size_t equals = setting.find('=');
    if (equals == 0 || equals == std::string::npos) return invalid("NAME=VALUE after each comma");
    const model::DeviceAttribute value = model::parse_device_attribute(setting.substr(equals + 1));
    if (!setting.starts_with("count=")) {
      plan.attributes[setting.substr(0, equals)] = value;
      continue;
    }
    if (value.int_value < 1 || std::cmp_greater(*value.int_value, max_devices_of_a_model) || !value.unit.empty())
      return invalid(fmt::format("a count from 1 to {}", max_devices_of_a_model));
    plan.count.low = static_cast<std::uint64_t>(*value.int_value);
  }
  model::NodeDeviceGroup out = device_group(parts.empty() ? "" : parts.front(), plan, plan.count.low);
  if (out.vendor.empty() || out.type.empty() || out.name.empty())
    return invalid("VENDOR/TYPE/MODEL, such as nvidia/gpu/T4");
  return out;
}

std::expected<Devices, Refusal> fitting_devices(const model::Job& job) {
  std::map<std::string, std::pair<model::NodeDeviceGroup, std::vector<model::Constraint>>> models;
  std::int64_t count = 0;
  for (const model::TaskGroup& group : job.task_groups) {
    count += core::scheduler::devices_requested(group) * (instances_at_peak(job, group) / 2 + 2);
    count = std::min<std::int64_t>(count, max_devices_of_a_model);
    for (const model::Task& task : group.tasks) {
      if (!task.resources) continue;
      for (const model::RequestedDevice& request : task.resources->devices) {
        const model::NodeDeviceGroup made = model_for(request, models.size() + 1);
        auto& [first, constraints] = models[model::device_name(made)];
        if (first.name.empty()) first = made;
        constraints.insert(constraints.end(), request.constraints.begin(), request.constraints.end());
      }
    }
  }
  model::Node node;
  for (auto& [name, made] : models) {
    meet_constraints(made.first, made.second);
    // Each model could serve all blocks, because a block without constraints may take the devices of any.
    add_instances(made.first, made.second, count);
    node.node_resources.devices.push_back(std::move(made.first));
  }
  for (const model::TaskGroup& group : job.task_groups)
    if (count_of(group) > 0 && !core::scheduler::DeviceRequests(group).fit(node))
      return std::unexpected(
          Refusal{Refusal::Kind::unsupported,
                  fmt::format(R"(no simulated devices fit group "{}"; describe them with --device)", group.name)});
  return std::move(node.node_resources.devices);
}

std::int64_t clients_for_devices(const model::Job& job, const Devices& devices) {
  std::int64_t clients = 1;
  for (const model::TaskGroup& group : job.task_groups)
    if (const std::int64_t each = instances_served(group, devices).value_or(0); each > 0)
      clients += (instances_at_peak(job, group) + each - 1) / each;
  return clients;
}

void add_plugins(const std::vector<std::string>& drivers, const Devices& devices, Draft& draft) {
  const auto machine = [&]() -> json::object& { return block(block(draft.keys, "cluster"), "machine"); };
  if (!drivers.empty()) machine()["drivers"] = json::array(drivers.begin(), drivers.end());
  for (const auto& [name, plan] : device_plans(devices)) {
    json::object& written = block(block(machine(), "devices"), name);
    if (plan.ids.front() == device_group(name, {}, 1).instances.front().id)
      written["count"] = plan.ids.size();
    else
      written["ids"] = json::array(plan.ids.begin(), plan.ids.end());
    for (const auto& [key, value] : plan.attributes) block(written, "attributes")[key] = attribute_text(value);
    draft.assumptions.push_back(fmt::format("Each client has {} of the device {}", plan.ids.size(), name));
  }
}

}  // namespace simulator::trial
