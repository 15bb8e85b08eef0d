// Reads a plugin's statistics into the form of the HTTP API.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/device_stats.hpp"

namespace core::client {

/// Reads one message of a Stats stream. Fails if it is invalid, too large or nested too deeply.
std::expected<std::vector<model::DeviceGroupStats>, std::string> read_device_stats(std::string_view message);

}  // namespace core::client
