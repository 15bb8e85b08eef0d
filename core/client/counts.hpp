// Defines the counters for client metrics. They count from the start of the agent.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/base/metric.hpp"

namespace core::client {

struct TaskCounts {
  std::uint32_t starts = 0;
  std::uint32_t restarts = 0;
  std::uint32_t oom_kills = 0;
  std::uint32_t completions = 0;
  std::uint32_t failures = 0;
};

struct AllocCounts {
  bool blocked = false;    // waiting for other allocations to end
  bool migrating = false;  // copying the previous allocation's data
  std::map<std::string, TaskCounts> tasks;
};

/// Totals for one task preparation step, across all tasks.
struct StepCount {
  base::Tally elapsed;
  std::uint64_t failures = 0;
};
using StepCounts = std::map<std::string_view, StepCount>;  // keyed by step name

struct DnsCounts {
  bool enabled = false;
  std::map<std::string_view, std::uint64_t> queries{};  // keyed by result
  std::uint64_t stale_answers = 0;
  std::uint64_t known_services = 0;
  std::uint64_t watched_services = 0;
};

}  // namespace core::client
