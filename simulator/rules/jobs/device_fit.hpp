// Decides which devices a `device` block accepts. The result is unknown for comparisons that these rules do not model.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "simulator/rules/jobs/rows.hpp"

namespace simulator::promises {

/// Whether the device has the block's name and meets its constraints. Its health does not count.
std::optional<bool> accepts(const model::RequestedDevice& request, const model::NodeDeviceGroup& group,
                            const model::NodeDevice& device);
/// Returns the sum of the weights of the block's affinities that the device meets.
std::optional<std::int64_t> preference_for(const model::RequestedDevice& request, const model::NodeDeviceGroup& group,
                                           const model::NodeDevice& device);

bool holds_device(const model::Allocation& alloc, const std::string& vendor, const std::string& type,
                  const std::string& id);
/// Whether the node certainly has healthy devices for all of the group's blocks that none of `others` holds.
bool has_free_devices(const model::TaskGroup& group, const model::Node& node, const Allocs& others);

}  // namespace simulator::promises
