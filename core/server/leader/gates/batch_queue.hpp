// The order of a node pool's batch queue, with the formulas of Nomad 2.1.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/model/capacity.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// What the batch jobs of a pool's tenants were allocated.
struct TenantShares {
  std::map<std::string, model::Capacity> by_tenant;
  model::Capacity total;

  void charge(const std::string& tenant, const model::Capacity& amount) {
    by_tenant[tenant] += amount;
    total += amount;
  }
};
/// Visits all jobs, so it must not run on the event loop. It is empty unless the queue has dynamic priorities.
TenantShares tenant_shares(const state::State& state, const model::NodePool& pool, WallTime now);

/// The resources of all instances of the job.
model::Capacity requested_by(const model::Job& job);

/// All zero in a FIFO queue.
struct QueuePriority {
  std::int64_t base = 0, cpu = 0, memory = 0;  // these do not change while the job waits
  std::int64_t fairshare = 0, age = 0;
  std::int64_t total() const { return base + cpu + memory + fairshare + age; }
};
QueuePriority queue_priority(const model::NodePool& pool, const model::Job& job, const TenantShares& shares,
                             Duration waited);

struct QueuedJob {
  state::Ref<model::JobGate> gate;
  std::string tenant;
  QueuePriority priority;
  std::size_t position = 0;  // 0 while it is being placed
};
/// Returns the pool's queue in order.
std::vector<QueuedJob> queued_jobs(const state::State& state, const model::NodePool& pool, WallTime now);

/// Returns what is wrong with the block, or an empty string.
std::string refusal_of_queue(const model::BatchQueueConfig& queue);

}  // namespace core::server
