// The children of a periodic or parameterized job that wait.
#pragma once

#include <cstddef>
#include <string_view>

#include "core/model/job.hpp"

namespace core::state {

/// One command cancels at most this many, so that it does not hold up the event loop. Another value needs a new level.
inline constexpr std::size_t max_cancelled_children = 500;

/// Whether the job is a child that has work to do but no allocation: it waits for dependencies, a slot, its turn in a
/// queue, capacity, or the delay before it is rescheduled.
inline bool is_waiting_child(const model::Job& job, std::string_view parent_id) {
  return job.parent_id == parent_id && !job.stop && job.status == model::JobStatus::pending;
}

}  // namespace core::state
