// Nomad deletes a job's allocations when the job is purged. Here they stay while they stop, so that they hold their
// room. Tools that purge a job and delete its namespace or volume straight away must not fail because of them.
#pragma once

#include "core/model/allocation.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// Also true when another job has been registered under the same ID since.
inline bool is_of_purged_job(const state::State& state, const model::Allocation& alloc) {
  const auto job = state.job(alloc.namespace_, alloc.job_id);
  return job == nullptr || (alloc.job != nullptr && alloc.job->create_index != job->create_index);
}

}  // namespace core::api
