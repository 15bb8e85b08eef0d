// The metrics of one interval, in the JSON and text formats of go-metrics.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/base/metric.hpp"
#include "core/base/time.hpp"
#include "core/telemetry/gauge_table.hpp"

namespace core::telemetry {

struct Summary {
  WallTime at;
  Duration span{};  // the interval that counters and samples cover
  std::vector<base::Metric> metrics;
  std::shared_ptr<const GaugeTable> table{};  // more gauges; may be null
  std::size_t gauges_before_table = 0;        // how many gauges of `metrics` are listed before those of the table
};

/// Returns `summary.metrics` with a metric for each gauge of the table.
std::vector<base::Metric> all_metrics(const Summary& summary);

/// Returns the response body for /v1/metrics.
std::string summary_json_text(const Summary& summary, bool pretty);
/// The same as a tree.
boost::json::value summary_json(const Summary& summary);
/// The text printed on SIGUSR1, one line per metric.
std::string summary_text(const Summary& summary);

}  // namespace core::telemetry
