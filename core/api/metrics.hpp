// A reading of all of an agent's metrics: for /v1/metrics, and for the sinks.
#pragma once

#include <functional>
#include <vector>

#include "core/api/api.hpp"

namespace core::api {

struct MetricsReading {
  /// What has to be measured first; it has no `answer`.
  Measure needs;
  /// The metrics, under their published names. It does not refer to the view.
  std::function<std::vector<Metric>(const Usage& usage)> finish;
};
MetricsReading read_metrics(const View& view);

}  // namespace core::api
