// Chooses the instances that a service group keeps when it has more than its count.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "core/scheduler/claims.hpp"

namespace core::scheduler {

/// Whether the group always has the indexes 0 to count - 1, because an index selects a volume or a share of batch work.
bool has_fixed_indexes(const model::Job& job, const model::TaskGroup& group);

/// Returns the indexes of the holders to stop: first those that do not serve, and among equals the highest.
std::set<std::int32_t> indexes_to_drop(const state::State& snapshot, const std::map<std::int32_t, Claim>& holders,
                                       std::int32_t count);

}  // namespace core::scheduler
