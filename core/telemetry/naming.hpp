// The exported names of metrics.
#pragma once

#include <string>
#include <vector>

#include "core/base/metric.hpp"
#include "core/telemetry/config.hpp"

namespace core::telemetry {

/// Puts "nomad." before each name, adds the host, and drops what the filter blocks.
std::vector<base::Metric> named(std::vector<base::Metric> metrics, const Config& config, const std::string& node_name);

/// The name followed by the values of the labels, in the order in which Nomad appends them: for formats without labels.
std::string flat_name(const base::Metric& metric);

}  // namespace core::telemetry
