// Computes a job's health and problems from the server state.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/api/call.hpp"

namespace core::api {

struct Problem {
  std::string_view kind;
  std::string_view title;
  bool is_critical = true;  // false for a warning
  std::string cause;
  std::int64_t time = 0;   // Unix nanoseconds
  std::int64_t count = 1;  // number of affected allocations
  std::string namespace_{};
  std::string job_id{};
  std::string group{};
  std::string task{};
  std::string alloc_id{};
  std::string node_id{};
  std::string node_name{};
};
boost::json::value problem_json(const Problem& problem);

struct JobHealth {
  /// "failing", "degraded", "deploying", "starting", "healthy", "scheduled", "held", "complete" or "stopped".
  std::string_view health;
  std::int64_t desired = 0;
  // Counts of the allocations that have not been stopped or replaced. Each allocation is in only one of the counts.
  std::int64_t running = 0;
  std::int64_t starting = 0;
  std::int64_t failing = 0;
  std::int64_t complete = 0;
  std::int64_t unplaced = 0;
  /// One problem per kind and group. Periodic and parameterized jobs report their children's problems.
  std::vector<Problem> problems;
  std::int64_t serving = 0;  // by model::is_serving(); overlaps with the other counts
};

/// Computes the job's health, and charges the call's budget for each row read.
JobHealth job_health(const Call& call, const model::Job& job);

}  // namespace core::api
