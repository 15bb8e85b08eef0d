// Preemption: evicts allocations of lower-priority jobs to make room on full nodes.
//
// No allocation is preempted to gain capacity that stopping allocations are about to free. A placement that needs that
// capacity fails, and its blocked evaluation runs again once those allocations have stopped.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/scheduler/cluster.hpp"
#include "core/scheduler/disruption.hpp"
#include "core/scheduler/selector.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

class Preemption {
 public:
  /// The arguments must outlive this object. Use one object for a whole plan, because it counts earlier victims.
  Preemption(const state::State& snapshot, Cluster& cluster, const model::Job& job)
      : snapshot_(&snapshot), cluster_(&cluster), job_(&job), disruption_(snapshot) {}

  /// From now on, makes room for this version of the job, which may have another priority.
  void switch_to(const model::Job& job) { job_ = &job; }

  using Victims = std::vector<state::Ref<model::Allocation>>;

  /// Returns the allocations to evict from this node and marks them as stopped in the cluster. Returns nullopt if
  /// preemption does not help.
  std::optional<Victims> make_room(Selector& selector, const model::TaskGroup& group, SlotIndex slot);
  /// Like make_room(), but also picks the node. Prefers victims of lower priority, then less harm to services, then
  /// fewer victims.
  std::optional<std::pair<SlotIndex, Victims>> make_room_anywhere(Selector& selector, const model::TaskGroup& group);

 private:
  struct Room {
    Victims victims;
    bool is_free_now = true;  // false if stopping allocations must exit first
    Harm harm{};
  };
  /// Finds the allocations to evict from this node, and leaves the cluster unchanged.
  std::optional<Room> find_room(Selector& selector, const model::TaskGroup& group, SlotIndex slot);
  std::optional<Victims> evict_until_it_fits(Selector& selector, const model::TaskGroup& group, SlotIndex slot);
  void evict(const Victims& victims);
  void set_evicted(const model::Allocation& alloc, bool is_evicted);
  Victims::iterator least_harmful(Victims& sorted);
  Victims candidates(const model::TaskGroup& group, SlotIndex slot) const;
  void give_back(const Victims& victims);

  const state::State* snapshot_;
  Cluster* cluster_;
  const model::Job* job_;
  Disruption disruption_;
};

}  // namespace core::scheduler
