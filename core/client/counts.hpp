// What a client counts for its metrics, since the agent started.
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
  bool blocked = false;    // it waits for the allocation that it replaces
  bool migrating = false;  // it fetches that one's data
  std::map<std::string, TaskCounts> tasks;
};

/// Of one step of a task's start, over all tasks.
struct StepCount {
  base::Tally elapsed;
  std::uint64_t failures = 0;
};
using StepCounts = std::map<std::string_view, StepCount>;  // by the name in the step's row

}  // namespace core::client
