#include "core/model/device_use.hpp"

#include <algorithm>

namespace core::model {
namespace {

bool holds_any_of(const AllocatedResources& resources, const AllocatedDevice& wanted) {
  for (const auto& [name, task] : resources.tasks)
    for (const AllocatedDevice& held : task.devices)
      if (held.vendor == wanted.vendor && held.type == wanted.type &&
          std::ranges::find_first_of(held.device_ids, wanted.device_ids) != held.device_ids.end())
        return true;
  return false;
}

}  // namespace

std::string device_name(const NodeDeviceGroup& group) { return group.vendor + '/' + group.type + '/' + group.name; }
std::string device_name(const AllocatedDevice& held) { return held.vendor + '/' + held.type + '/' + held.name; }

bool names_group(std::string_view label, const NodeDeviceGroup& group) {
  const auto matches = [](std::string_view part, std::string_view value) { return part.empty() || part == value; };
  const std::size_t first = label.find('/');
  if (first == std::string_view::npos) return matches(label, group.type);
  const std::string_view rest = label.substr(first + 1);
  const std::size_t second = rest.find('/');
  return matches(label.substr(0, first), group.vendor) && matches(rest.substr(0, second), group.type) &&
         (second == std::string_view::npos || matches(rest.substr(second + 1), group.name));
}

const NodeDevice* find_device(std::span<const NodeDeviceGroup> groups, const AllocatedDevice& held,
                              std::string_view id) {
  for (const NodeDeviceGroup& group : groups) {
    if (group.vendor != held.vendor || group.type != held.type) continue;
    if (const auto found = std::ranges::find(group.instances, id, &NodeDevice::id); found != group.instances.end())
      return &*found;
  }
  return nullptr;
}

std::size_t device_count(const AllocatedResources& resources) {
  std::size_t count = 0;
  for (const auto& [name, task] : resources.tasks)
    for (const AllocatedDevice& held : task.devices) count += held.device_ids.size();
  return count;
}

bool share_a_device(const AllocatedResources& one, const AllocatedResources& other) {
  for (const auto& [name, task] : one.tasks)
    for (const AllocatedDevice& held : task.devices)
      if (holds_any_of(other, held)) return true;
  return false;
}

}  // namespace core::model
