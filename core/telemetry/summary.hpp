// The metrics of a span of time, in the JSON and the text of go-metrics.
#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/base/metric.hpp"
#include "core/base/time.hpp"

namespace core::telemetry {

struct Summary {
  WallTime at;
  Duration span{};  // in which counters and samples were counted
  std::vector<base::Metric> metrics;
};

/// The body of /v1/metrics.
boost::json::value summary_json(const Summary& summary);
/// What SIGUSR1 prints: a line for each metric.
std::string summary_text(const Summary& summary);

}  // namespace core::telemetry
