// When an allocation that failed may be placed anew (server-internals.md §14, "Rescheduling").
#pragma once

#include <optional>
#include <string_view>

#include "core/base/time.hpp"
#include "core/model/allocation.hpp"

namespace core::scheduler {

/// Whether the allocation is meant to run until it is stopped. A group without a main task is meant to end.
bool is_to_keep_running(const model::Job& job, std::string_view group);

/// Whether its client's report counts as a failure: it is `failed`, or it was to keep running and has completed by
/// itself, as it does when a `poststart` leader exits. `report` has the status and the task states of `alloc`.
bool counts_as_failed(const model::Allocation& alloc, const model::Allocation& report);
inline bool counts_as_failed(const model::Allocation& alloc) { return counts_as_failed(alloc, alloc); }

/// The policy of the group as it was when the allocation was placed; nullptr when there is none.
const model::ReschedulePolicy* reschedule_policy(const model::Allocation& alloc);

/// When it failed, by the servers' clock: the end of its first failed task, or else of its last task, or its last
/// change.
WallTime failure_time(const model::Allocation& alloc);

/// How long to wait after this failure, by the policy's delay function.
Duration next_delay(const model::Allocation& alloc);

/// Whether its policy allows one more in its place, if it is given up at that time.
bool has_attempts_left(const model::Allocation& alloc, WallTime given_up);

/// When to replace it if it is given up at that time; empty when it has no attempts left.
std::optional<WallTime> next_attempt(const model::Allocation& alloc, WallTime given_up);

/// When to replace it; empty when it did not fail, may not, or has used up its attempts.
std::optional<WallTime> reschedule_time(const model::Allocation& alloc);

/// The tracker of the allocation that takes the place of `failed` now: its history and this event.
model::RescheduleTracker next_tracker(const model::Allocation& failed, WallTime now);

inline constexpr std::size_t past_events_kept = 5;  // of unlimited policies

}  // namespace core::scheduler
