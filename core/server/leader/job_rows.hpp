// Reads the rows of a job by its key, for the duties that have a key for each job.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// Includes those that have ended, and those of a purged job. The pointers are valid until the state changes.
std::vector<const model::Allocation*> allocs_of(const state::State& state, std::string_view job_key);

/// The highest index that an evaluation of the job has seen, or will see when it runs. With `after`, only evaluations
/// that were created and run from that time on count. Garbage collection can lower it.
std::uint64_t evaluated_index(const state::State& state, const model::Job& job, WallTime after = {});

/// Names the jobs of the allocations in Shortlists::allocs_in_transition() that are `wanted`: of all if `row` is null,
/// and otherwise of that row.
void jobs_in_transition(const state::State& state, const state::Touched* row,
                        base::FunctionRef<bool(const model::Allocation&)> wanted,
                        base::FunctionRef<void(std::string_view)> visit);

}  // namespace core::server
