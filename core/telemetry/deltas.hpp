// Computes the change in metrics between two readings.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/metric.hpp"

namespace core::telemetry {

class Deltas {
 public:
  /// Returns gauges unchanged, and the increase in counters and samples since the last call. Unchanged counters and
  /// samples are omitted. A decrease is treated as a reset.
  ///
  /// A counter that has a sum but no count is read from the kernel and may have started before the agent, so its first
  /// reading only sets the baseline. If a metric does not keep individual values, the minimum and maximum of its delta
  /// are set to the mean.
  std::vector<base::Metric> since_last(const std::vector<base::Metric>& metrics);

 private:
  std::map<std::pair<std::string, base::Metric::Labels>, base::Tally> last_;
};

}  // namespace core::telemetry
