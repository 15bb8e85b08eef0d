// Validates the `telemetry` block and converts it for core/telemetry.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/telemetry.hpp"
#include "core/telemetry/config.hpp"

namespace agent::config {

/// Returns the block's validation errors. Each error names its key.
std::vector<std::string> telemetry_errors(const TelemetryConfig& block);

/// Converts the block, which must be valid. The daemon later adds the host name and enables process metrics.
core::telemetry::Config telemetry_config(const TelemetryConfig& block);

}  // namespace agent::config
