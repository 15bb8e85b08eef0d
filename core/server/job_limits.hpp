// What operators let jobs ask for, and what a job that says nothing gets.
#pragma once

#include <cstdint>
#include <memory>

#include <boost/describe/class.hpp>

#include "core/cron/time_zones.hpp"

namespace core::server {

struct JobLimits {
  std::int32_t default_priority = 50;
  std::int32_t max_priority = 100;
  std::uint64_t max_source_bytes = 1'000'000;  // of the text that a job was written as, with its variables
  std::int64_t max_count = 50'000;             // of all its groups together
  /// The machine's, for periodic jobs. Null: only the built-in ones.
  std::shared_ptr<const cron::TimeZones> time_zones{};
};
BOOST_DESCRIBE_STRUCT(JobLimits, (), (default_priority, max_priority, max_source_bytes, max_count, time_zones))

}  // namespace core::server
