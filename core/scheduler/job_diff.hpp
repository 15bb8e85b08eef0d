// Does a new version of a job ask for new allocations, or can the old ones be told of it (in-place update)?
#pragma once

#include <string_view>

#include "core/model/allocation.hpp"
#include "core/model/job.hpp"

namespace core::scheduler {

/// Whether the allocation has an earlier version than `job`, or belongs to a purged job of the same ID.
bool is_older(const model::Allocation& alloc, const model::Job& job);

/// True when something that a running task sees has changed. Counts, constraints, affinities, spreads, services and
/// policies are not among it.
bool needs_replacement(const model::Job& before, const model::Job& after, std::string_view group);

}  // namespace core::scheduler
