// Reads a task's events without leaving them unpacked in the state (core/model/compact.hpp). Internal to core/api.
#pragma once

#include <utility>
#include <vector>

#include "core/describe/json_shape.hpp"
#include "core/model/allocation.hpp"

namespace core::api {

/// Returns a copy of the task's events.
inline std::vector<model::TaskEvent> events_of(const model::TaskState& task) {
  if (task.events.empty()) return {};
  model::CompactList<model::TaskEvent> copy = task.events;
  return std::move(copy.write());
}

/// Returns the member "Events" of a model::TaskState. A JsonWriter unpacks the events of all rows into the same memory.
describe::JsonShape reused_events_member();

}  // namespace core::api
