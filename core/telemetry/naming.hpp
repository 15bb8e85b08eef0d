// The exported names of metrics.
#pragma once

#include <string>
#include <vector>

#include "core/base/metric.hpp"
#include "core/telemetry/config.hpp"

namespace core::telemetry {

/// Prefixes each name with "nomad.", adds the hostname as configured, and drops the metrics that the prefix filter
/// blocks.
std::vector<base::Metric> named(std::vector<base::Metric> metrics, const Config& config, const std::string& node_name);

/// Returns the metric's name with its label values appended in Nomad's order. Used for formats that have no labels.
std::string flat_name(const base::Metric& metric);

}  // namespace core::telemetry
