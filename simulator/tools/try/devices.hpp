// Gives the machines the external drivers and the devices that a job needs, or the devices that the user has named.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "core/model/device.hpp"
#include "core/model/job.hpp"
#include "simulator/scenario/needs/draft.hpp"
#include "simulator/tools/try/refusal.hpp"

namespace simulator::trial {

using Devices = std::vector<core::model::NodeDeviceGroup>;

/// Reads the value of --device: "nvidia/gpu/T4", then optionally ",count=2" and attributes such as ",memory=16 GiB".
std::expected<core::model::NodeDeviceGroup, std::string> parse_device_option(const std::string& text);

/// Makes up devices that meet the job's `device` blocks, enough for half of its instances on each machine.
std::expected<Devices, Refusal> fitting_devices(const core::model::Job& job);
/// Returns how many clients with these devices the job needs, including a spare one.
std::int64_t clients_for_devices(const core::model::Job& job, const Devices& devices);

/// Sets `cluster.machine.drivers` and `cluster.machine.devices`.
void add_plugins(const std::vector<std::string>& drivers, const Devices& devices, Draft& draft);

}  // namespace simulator::trial
