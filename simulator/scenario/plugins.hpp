// Converts between a scenario's devices and those of a node.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/device.hpp"
#include "core/model/job.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

inline constexpr std::uint64_t max_devices_of_a_model = 1000;

/// `name` is a key of MachinePlan::devices. `count` is used if the plan lists no IDs.
core::model::NodeDeviceGroup device_group(const std::string& name, const DevicePlan& plan, std::uint64_t count);
/// Returns the plans that give a machine exactly these devices.
std::map<std::string, DevicePlan> device_plans(const std::vector<core::model::NodeDeviceGroup>& groups);

/// Returns how many instances of the group the healthy ones of these devices can serve, or nullopt if the group
/// needs no devices.
std::optional<std::int64_t> instances_served(const core::model::TaskGroup& group,
                                             const std::vector<core::model::NodeDeviceGroup>& devices);
/// Marks devices as unhealthy, so that instances_served() passes them over.
void take_devices(std::vector<core::model::NodeDeviceGroup>& devices, const core::model::AllocatedDevice& taken);

bool is_meant(const DeviceFault& fault, const core::model::NodeDeviceGroup& group);
/// Whether the driver needs a plugin.
bool is_external_driver(std::string_view name);

}  // namespace simulator
