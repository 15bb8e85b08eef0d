// The scheduler's settings for the nodes of one pool: those of the region, unless the pool has its own.
#pragma once

#include <string_view>

#include "core/state/state.hpp"

namespace core::scheduler {

inline model::SchedulerConfig settings_of_pool(const state::State& state, std::string_view node_pool) {
  model::SchedulerConfig wanted = state.scheduler_config();
  // Only stored pools have settings. Avoid State::node_pool, which scans all nodes for implicit pools.
  const auto pool = state.row<state::NodePools>(model::pool_named(node_pool));
  if (pool != nullptr && pool->scheduler_configuration) {
    const model::NodePoolSchedulerConfig& own = *pool->scheduler_configuration;
    if (!own.scheduler_algorithm.empty()) wanted.scheduler_algorithm = own.scheduler_algorithm;
    wanted.memory_oversubscription_enabled =
        own.memory_oversubscription_enabled.value_or(wanted.memory_oversubscription_enabled);
  }
  return wanted;
}

}  // namespace core::scheduler
