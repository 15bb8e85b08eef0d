// Room on full nodes: allocations of less important jobs end, so that one of this job can run.
//
// Nobody is preempted for room that allocations which are stopping are about to free. Where that room is needed, the
// placement fails for now, and its blocked evaluation runs again when they have ended.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/scheduler/cluster.hpp"
#include "core/scheduler/selector.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

class Preemption {
 public:
  /// All must outlive it.
  Preemption(const state::State& snapshot, Cluster& cluster, const model::Job& job)
      : snapshot_(&snapshot), cluster_(&cluster), job_(&job) {}

  using Victims = std::vector<state::Ref<model::Allocation>>;

  /// Who has to end on this node; nothing where that does not help. The cluster holds them for stopped then.
  std::optional<Victims> make_room(Selector& selector, const model::TaskGroup& group, SlotIndex slot);
  /// The same on the node where the least important ones have to, and the fewest of them.
  std::optional<std::pair<SlotIndex, Victims>> make_room_anywhere(Selector& selector, const model::TaskGroup& group);

 private:
  struct Room {
    Victims victims;
    bool is_free_now = true;  // false: stopping allocations have to end, too
  };
  /// Leaves the cluster as it was.
  std::optional<Room> find_room(Selector& selector, const model::TaskGroup& group, SlotIndex slot);
  std::optional<Victims> evict_until_it_fits(Selector& selector, const model::TaskGroup& group, SlotIndex slot);
  void evict(const Victims& victims);
  Victims candidates(const model::TaskGroup& group, SlotIndex slot) const;
  void give_back(const Victims& victims);

  const state::State* snapshot_;
  Cluster* cluster_;
  const model::Job* job_;
};

}  // namespace core::scheduler
