// Prometheus' text exposition format, version 0.0.4.
#pragma once

#include <string>
#include <vector>

#include "core/base/metric.hpp"
#include "core/telemetry/gauge_table.hpp"

namespace core::telemetry {

/// Formats the metrics, with samples as Prometheus summaries. If several metrics map to the same series, only the first
/// is kept.
std::string prometheus_text(const std::vector<base::Metric>& metrics);
/// The same with the gauges of `table`, which may be null.
std::string prometheus_text(const std::vector<base::Metric>& metrics, const GaugeTable* table);

}  // namespace core::telemetry
