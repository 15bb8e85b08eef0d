// Converts between a scenario's devices and those of a node.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/device.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

/// `name` is a key of MachinePlan::devices. `count` is used if the plan lists no IDs.
core::model::NodeDeviceGroup device_group(const std::string& name, const DevicePlan& plan, std::uint64_t count);
/// Returns the plans that give a machine exactly these devices.
std::map<std::string, DevicePlan> device_plans(const std::vector<core::model::NodeDeviceGroup>& groups);

bool is_meant(const DeviceFault& fault, const core::model::NodeDeviceGroup& group);
/// Whether the driver needs a plugin.
bool is_external_driver(std::string_view name);

}  // namespace simulator
