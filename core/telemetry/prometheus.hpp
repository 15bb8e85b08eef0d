// Prometheus' text exposition format, version 0.0.4.
#pragma once

#include <string>
#include <vector>

#include "core/base/metric.hpp"

namespace core::telemetry {

/// Samples become summaries. Of several metrics that would be the same series, the first is kept.
std::string prometheus_text(const std::vector<base::Metric>& metrics);

}  // namespace core::telemetry
