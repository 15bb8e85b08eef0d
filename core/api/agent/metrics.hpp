// A reading of all of an agent's metrics: for /v1/metrics, and for the sinks.
#pragma once

#include <functional>
#include <memory>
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

bool asks_for_metrics(const Request& request);
/// The last step of such a request, once all is measured. The answer grows with the number of jobs, so this step is
/// computed off the event loop.
std::shared_ptr<const NextStep> answering_metrics(std::function<Answer(const Usage&)> answer, Usage usage);

}  // namespace core::api
