// Chooses the instances that a service group keeps when it has more than its count.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "core/scheduler/claims.hpp"

namespace core::scheduler {

/// Whether no instance can stand in for another, because an index selects a volume or a share of batch work.
bool has_fixed_indexes(const model::Job& job, const model::TaskGroup& group);

/// Returns the indexes above the count that stay for now: one that serves for each lower one that does not.
std::set<std::int32_t> stand_ins(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                                 const std::map<std::int32_t, Claim>& holders, WallTime now);

/// For programs of earlier releases.
std::set<std::int32_t> indexes_to_drop(const state::State& snapshot, const std::map<std::int32_t, Claim>& holders,
                                       std::int32_t count);

}  // namespace core::scheduler
