// The `telemetry` block, checked and put in the terms of core/telemetry.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/telemetry.hpp"
#include "core/telemetry/config.hpp"

namespace agent::config {

/// What is wrong with the block; each sentence names its key.
std::vector<std::string> telemetry_errors(const TelemetryConfig& block);

/// Of a block without errors. The daemon adds what only it knows: the host's name, and that there is a process.
core::telemetry::Config telemetry_config(const TelemetryConfig& block);

}  // namespace agent::config
