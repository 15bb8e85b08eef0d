// Tells whether waiting can help a job that has no room: would its groups fit if other work had ended?
#pragma once

#include <optional>

#include "core/model/allocation.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// Which nodes of the job's pool and datacenters count, and what is taken to stay on them.
enum class Outlook {
  any_empty_node,    // also those that are down, draining or ineligible
  ready_empty_node,  // those on which the scheduler may place
  after_batch_work   // ready nodes, with the allocations of their service and system jobs
};

struct Misfit {
  const model::TaskGroup* group = nullptr;
  model::AllocMetric metric{};  // why each node was excluded
};

/// Returns a group of which no instance fits on any node. If some groups have queued allocations, only these count.
/// Claims of volumes and distinct constraints are ignored. It may visit all nodes, so it must not run on the event
/// loop.
std::optional<Misfit> find_misfit(const state::State& state, const model::Job& job, Outlook outlook);

}  // namespace core::scheduler
