// Prometheus' text exposition format, version 0.0.4.
#pragma once

#include <string>
#include <vector>

#include "core/base/metric.hpp"

namespace core::telemetry {

/// Formats the metrics, with samples as Prometheus summaries. If several metrics map to the same series, only the first
/// is kept.
std::string prometheus_text(const std::vector<base::Metric>& metrics);

}  // namespace core::telemetry
