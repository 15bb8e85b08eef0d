// Why the servers stopped an allocation. Nomad stores the reason as a sentence in `desired_description`, and so do we.
// These sentences are therefore a stored format, which only this file reads.
#pragma once

#include <algorithm>
#include <array>

#include "core/model/allocation.hpp"

namespace core::model {

enum class StopReason {
  surplus,
  migration,
  update,
  node_lost,
  rescheduled,
  reconnect,
  drained,
  handover_cancelled,
  other
};

inline constexpr std::array<std::string_view, 8> stop_descriptions{
    "alloc not needed due to job update",       "alloc is being migrated",
    "alloc is being updated due to job update", "alloc is lost since its node is down",
    "alloc was rescheduled because it failed",  "alloc not needed due to disconnected client reconnect",
    "alloc not needed as node is tainted",      "alloc not needed as its handover was cancelled"};

constexpr std::string_view description_of(StopReason reason) {
  return stop_descriptions.at(static_cast<std::size_t>(reason));
}

constexpr StopReason stop_reason(std::string_view description) {
  return static_cast<StopReason>(std::ranges::find(stop_descriptions, description) - stop_descriptions.begin());
}
/// Returns `other` if the allocation was preempted or is not stopped.
inline StopReason stop_reason(const Allocation& alloc) { return stop_reason(alloc.desired_description); }

}  // namespace core::model
