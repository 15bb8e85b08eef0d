// Nomad deletes a job's allocations when the job is purged. Here they remain while stopping, to keep their resources
// reserved. They must not block tools that purge a job and immediately delete its namespace or volume.
#pragma once

#include "core/model/allocation.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// Whether the allocation's job was purged, even if a new job has since been registered under the same ID.
inline bool is_of_purged_job(const state::State& state, const model::Allocation& alloc) {
  const auto job = state.job(alloc.namespace_, alloc.job_id);
  return job == nullptr || (alloc.job != nullptr && alloc.job->create_index != job->create_index);
}

}  // namespace core::api
