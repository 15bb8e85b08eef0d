// Decides the result of a run. State::apply stores what these functions return, so a change of their results needs a
// new level (core/server/README.md, "Levels").
#pragma once

#include <optional>
#include <span>

#include "core/model/allocation.hpp"
#include "core/model/history.hpp"

namespace core::model {

/// Nomad's `client_description` of an allocation that has timed out.
inline constexpr std::string_view timeout_description = "allocation exceeded max_run_duration";

/// Whether its client has ended the allocation at the group's `max_run_duration`.
bool has_timed_out(const Allocation& alloc);

/// Returns the result of a batch or sysbatch allocation that has ended.
RunResult attempt_result(const Allocation& alloc);

/// Returns the result of the job's current version, given all its allocations. Returns nullopt while it waits, runs or
/// stops its tasks, and for service, system, periodic and parameterized jobs.
///
/// An instance has succeeded if any of its attempts has, and otherwise has the result of its last attempt. The run has
/// the worst result of its instances. Stopping a finished job does not change its result.
std::optional<JobRun> finished_run(const Job& job, std::span<const Allocation* const> allocs);

}  // namespace core::model
