// Collects all of an agent's metrics for /v1/metrics and the sinks.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/api/api.hpp"
#include "core/telemetry/summary.hpp"

namespace core::api {

struct MetricsReading {
  /// The measurements that the caller must take before calling `finish`. `needs.answer` is unset.
  Measure needs;
  /// Returns the metrics under their published names. Holds no reference to the view.
  std::function<std::vector<Metric>(const Usage& usage)> finish;
  /// The same with the gauges of task groups in a table, which is much cheaper. The summary has no time and no span.
  std::function<telemetry::Summary(const Usage& usage)> summarize{};
  /// Whether there are so many jobs or nodes that these functions must run off the event loop.
  bool is_large = false;
};
MetricsReading read_metrics_at(const View& view, WallTime now);
/// The same without the metrics that depend on the time.
MetricsReading read_metrics(const View& view);

bool asks_for_metrics(const Request& request);
/// Returns the step that builds the metrics response from the measurements. The step runs off the event loop, because
/// the response grows with the number of jobs.
std::shared_ptr<const NextStep> answering_metrics(std::function<Answer(const Usage&)> answer, Usage usage);

}  // namespace core::api
