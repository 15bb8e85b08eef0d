// Decides which groups a rebalance may move.
#pragma once

#include <string>

#include "core/state/state.hpp"

namespace core::scheduler {

/// Whether the driver configuration mounts something that outlives the allocation.
bool mounts_host_data(const model::Task& task);

/// Returns why a rebalance must leave the group alone, or "" if it may move the group's allocations.
std::string reason_to_stay(const state::State& state, const model::Job& job, const model::TaskGroup& group);

}  // namespace core::scheduler
