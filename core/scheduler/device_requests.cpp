#include "core/scheduler/device_requests.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <set>
#include <tuple>

#include "core/model/device_use.hpp"

namespace core::scheduler {

/// A node's healthy, unused devices, numbered group by group.
struct DeviceRequests::Unused {
  /// Without `holdings`, no device is in use.
  Unused(const model::Node& node, const Holdings* holdings) : groups(node.node_resources.devices) {
    // A device that is listed twice is still one device.
    std::set<std::tuple<std::string_view, std::string_view, std::string_view>> seen;
    for (const model::NodeDeviceGroup& group : groups) {
      for (const model::NodeDevice& device : group.instances)
        if (seen.emplace(device.id, group.vendor, group.type).second && device.healthy &&
            (holdings == nullptr || !holdings->holds(group, device.id)))
          devices.push_back(&device);
      starts.push_back(static_cast<std::uint32_t>(devices.size()));
    }
  }

  const std::vector<model::NodeDeviceGroup>& groups;
  std::vector<const model::NodeDevice*> devices;
  std::vector<std::uint32_t> starts{0};  // by group, and the end of the last
};

DeviceRequests::DeviceRequests(const model::TaskGroup& group) {
  for (const model::Task& task : group.tasks) {
    if (!task.resources) continue;
    for (const model::RequestedDevice& block : task.resources->devices) {
      Request& request = requests_.emplace_back(Request{task.name, &block});
      for (const model::Constraint& one : block.constraints)
        request.constraints.emplace_back(one.l_target, one.operand, one.r_target);
      for (const model::Affinity& one : block.affinities) {
        request.affinities.emplace_back(DeviceRule(one.l_target, one.operand, one.r_target), one.weight);
        affinity_weights_ += std::abs(std::int64_t{one.weight});
      }
    }
  }
}

DeviceOption DeviceRequests::option_in(const Request& request, const Unused& unused, std::uint32_t group) {
  const model::NodeDeviceGroup& spec = unused.groups[group];
  DeviceOption option{group, {}};
  if (!model::names_group(request.block->name, spec) ||
      !std::ranges::all_of(request.constraints, [&](const DeviceRule& rule) { return rule.met_by(spec); }))
    return option;
  for (std::uint32_t device = unused.starts[group]; device < unused.starts[group + 1]; ++device)
    if (std::ranges::all_of(request.constraints,
                            [&](const DeviceRule& rule) { return rule.met_by(spec, *unused.devices[device]); }))
      option.candidates.push_back({device, 0});
  for (const auto& [rule, weight] : request.affinities) {
    if (!rule.met_by(spec)) continue;
    for (DeviceCandidate& candidate : option.candidates)
      if (rule.met_by(spec, *unused.devices[candidate.device])) candidate.weight += weight;
  }
  return option;
}

std::optional<DeviceMatch> DeviceRequests::match(const Unused& unused) const {
  if (requests_.size() > unused.devices.size()) return std::nullopt;
  std::vector<DeviceDemand> demands;
  for (const Request& request : requests_) {
    DeviceDemand& demand = demands.emplace_back(DeviceDemand{std::max<std::uint64_t>(request.block->count, 1), {}});
    for (std::uint32_t group = 0; group < unused.groups.size(); ++group)
      if (DeviceOption option = option_in(request, unused, group); option.candidates.size() >= demand.count)
        demand.options.push_back(std::move(option));
    if (demand.options.empty()) return std::nullopt;
  }
  return match_devices(std::move(demands), unused.devices.size());
}

bool DeviceRequests::fit(const model::Node& node) const {
  return empty() || (!node.node_resources.devices.empty() && match(Unused(node, nullptr)).has_value());
}

std::expected<DeviceOffer, std::string_view> DeviceRequests::offer(const model::Node& node,
                                                                   const Holdings& holdings) const {
  if (std::ranges::any_of(requests_, [](const Request& request) { return request.block->count == 0; }))
    return std::unexpected(zero_devices);
  const Unused unused(node, &holdings);
  const std::optional<DeviceMatch> found = match(unused);
  if (!found) return std::unexpected(devices_in_use);
  DeviceOffer out;
  if (has_affinities()) out.score = found->weight / static_cast<double>(affinity_weights_);
  for (std::size_t i = 0; i < requests_.size(); ++i) {
    const model::NodeDeviceGroup& group = unused.groups[found->shares[i].group];
    model::AllocatedDevice given{group.vendor, group.type, group.name, {}};
    for (const std::uint32_t device : found->shares[i].devices) given.device_ids.push_back(unused.devices[device]->id);
    out.by_task.emplace_back(requests_[i].task, std::move(given));
  }
  return out;
}

std::int64_t devices_requested(const model::TaskGroup& group) {
  constexpr std::uint64_t most = std::numeric_limits<std::int32_t>::max();
  std::int64_t count = 0;
  for (const model::Task& task : group.tasks) {
    if (!task.resources) continue;
    for (const model::RequestedDevice& block : task.resources->devices)
      count += static_cast<std::int64_t>(std::min(block.count, most));
  }
  return count;
}

}  // namespace core::scheduler
