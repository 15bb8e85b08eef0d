// Explains placement and task failures in one sentence, based on scheduler metrics and task events.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/model/allocation.hpp"

namespace core::api {

/// Formats a count with its noun, such as "1 node" or "3 nodes".
std::string counted(std::int64_t count, std::string_view noun);

/// Explains why the scheduler found no node for this group.
std::string placement_cause(const model::Job& job, const model::TaskGroup& group, const model::AllocMetric& metric);

struct TaskCause {
  std::string_view kind;   // "start-failure", "crash-loop", "task-failed" or "template-blocked"
  std::string_view title;  // display name of `kind`
  std::string task;
  std::string text;
  std::int64_t time = 0;  // Unix nanoseconds
};

/// Returns the current problem of a task in this allocation, or nullopt if all tasks are running or starting normally.
std::optional<TaskCause> task_cause(const model::Allocation& alloc, WallTime now);

/// A task that has run for this long since its last failure is considered to have recovered.
inline constexpr Duration recovery_time = 30s;

}  // namespace core::api
