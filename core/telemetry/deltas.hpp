// What has been counted between two readings.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/metric.hpp"

namespace core::telemetry {

class Deltas {
 public:
  /// Gauges as they are; counters and samples reduced to what was added since the last call, and left out if that is
  /// nothing. One that has gone back has started over.
  ///
  /// A counter with a sum but no count is the kernel's, and may be older than the agent: its first reading is only the
  /// baseline. Where single values are not kept, the least and the most of a delta are its mean.
  std::vector<base::Metric> since_last(const std::vector<base::Metric>& metrics);

 private:
  std::map<std::pair<std::string, base::Metric::Labels>, base::Tally> last_;
};

}  // namespace core::telemetry
