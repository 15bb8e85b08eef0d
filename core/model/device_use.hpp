// Which devices a `device` block names, and which ones an allocation holds.
//
// On one node, a device is identified by its vendor, type and ID. The model is not part of that, because an upgrade of
// the vendor's driver may rename it while tasks run.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "core/model/device.hpp"
#include "core/model/resources.hpp"

namespace core::model {

/// Returns "vendor/type/model".
std::string device_name(const NodeDeviceGroup& group);
std::string device_name(const AllocatedDevice& held);

/// Whether the label of a `device` block names the group. A label is "type", "vendor/type" or "vendor/type/model". The
/// model may contain slashes, and an empty part matches anything.
bool names_group(std::string_view label, const NodeDeviceGroup& group);

/// Returns the node's device with the vendor and type of `held` and this ID, or null.
const NodeDevice* find_device(std::span<const NodeDeviceGroup> groups, const AllocatedDevice& held,
                              std::string_view id);

std::size_t device_count(const AllocatedResources& resources);
bool share_a_device(const AllocatedResources& one, const AllocatedResources& other);

}  // namespace core::model
