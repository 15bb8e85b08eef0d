// Operator-configured limits and defaults for jobs.
#pragma once

#include <cstdint>
#include <memory>

#include <boost/describe/class.hpp>

#include "core/cron/time_zones.hpp"

namespace core::server {

struct JobLimits {
  std::int32_t default_priority = 50;
  std::int32_t max_priority = 100;
  std::uint64_t max_source_bytes = 1'000'000;  // maximum size of the job source, including variables
  std::int64_t max_count = 50'000;             // maximum sum of the counts of a job's groups
  /// The host's time zones, for periodic jobs. If null, only built-in zones are available.
  std::shared_ptr<const cron::TimeZones> time_zones{};
};
BOOST_DESCRIBE_STRUCT(JobLimits, (), (default_priority, max_priority, max_source_bytes, max_count, time_zones))

}  // namespace core::server
