// The metrics of one interval, in the JSON and text formats of go-metrics.
#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/base/metric.hpp"
#include "core/base/time.hpp"

namespace core::telemetry {

struct Summary {
  WallTime at;
  Duration span{};  // the interval that counters and samples cover
  std::vector<base::Metric> metrics;
};

/// Returns the response body for /v1/metrics.
boost::json::value summary_json(const Summary& summary);
/// The text printed on SIGUSR1, one line per metric.
std::string summary_text(const Summary& summary);

}  // namespace core::telemetry
