// Formats devices and their statistics for `node status` and `alloc status`. Each function returns a section's body,
// which is empty if there is nothing to show.
#pragma once

#include <string>

#include "agent/cli/json.hpp"

namespace agent::cli {

/// One line for each device in `stats`, a `DeviceStats` list, with its summary value.
std::string format_device_summaries(const Json& stats);
/// The same for each device of the node, also if it has no statistics.
std::string format_device_summaries(const Json& stats, const Json& node);
/// All statistics of each device.
std::string format_device_stats(const Json& stats);

std::string format_device_attributes(const Json& node);
/// Each device's health, and which of `allocations` hold it.
std::string format_device_holders(const Json& node, const Json& allocations);
/// The devices in a task's allocated resources.
std::string format_task_devices(const Json& resources);

}  // namespace agent::cli
