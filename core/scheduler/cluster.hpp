// The nodes that a job may use, as numbered slots in arrays, with what they have and what is held of them.
//
// Made from a snapshot and its NodeView once an evaluation and kept up to date as the plan grows. A node's totals
// are read when the node is first looked at. Pointers reach into the snapshot, which must outlive this.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/scheduler/capacity.hpp"
#include "core/scheduler/holdings.hpp"
#include "core/scheduler/node_view.hpp"
#include "core/scheduler/volumes.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

using SlotIndex = std::uint32_t;
inline constexpr SlotIndex no_slot = ~SlotIndex{0};

struct Slot {
  const model::Node* node = nullptr;
  Capacity total;
  Capacity used;                 // by the snapshot's allocations and the plan so far
  Capacity stopping;             // the part of `used` that allocations hold which earlier plans have stopped
  std::uint32_t class_id = 0;    // of the computed class; equal for equal classes
  std::uint32_t generation = 0;  // grows when `used` changes
  std::uint32_t job_allocs = 0;  // live allocations of this job, the plan's included
  bool loaded = false;           // `used` has been read from the snapshot
};

/// One live allocation of the job at hand.
struct Live {
  SlotIndex slot = no_slot;  // no_slot: on a node that the job may not use (now)
  const model::Node* node = nullptr;
  std::string_view group;
  bool is_leaving = false;  // it will be replaced, so scores ignore it
};

class Cluster {
 public:
  Cluster(const state::State& snapshot, const NodeView& nodes, std::string_view namespace_, std::string_view job_id,
          const model::Job& job);

  std::size_t size() const { return slots_.size(); }
  /// With its usage read.
  const Slot& slot(SlotIndex index) {
    Slot& slot = slots_[index];
    if (!slot.loaded) load(slot);
    return slot;
  }
  const model::Node& node(SlotIndex index) const { return *slots_[index].node; }
  std::uint32_t class_of(SlotIndex index) const { return slots_[index].class_id; }
  std::uint32_t job_allocs(SlotIndex index) const { return slots_[index].job_allocs; }
  /// The slot of a node, or no_slot when the job may not use it.
  SlotIndex find(std::string_view node_id) const;

  /// Computed classes, by class_id. The first is "", the class of nodes without one.
  const std::vector<std::string_view>& classes() const { return classes_; }
  const std::map<std::string, std::int32_t>& ready_by_datacenter() const { return ready_by_datacenter_; }
  std::int32_t nodes_in_pool() const { return nodes_in_pool_; }

  /// Live allocations of the job, by id.
  const std::map<std::string, Live, std::less<>>& live() const { return live_; }
  /// The ID of the job's allocation of this name that is stopping and has no successor. Empty: there is none.
  std::string_view stopping_named(std::string_view name) const;

  /// The plan stops an allocation of the snapshot, or takes that back. Tell what is no longer live, or again.
  std::optional<Live> stop(const model::Allocation& alloc);
  std::optional<Live> restore(const model::Allocation& alloc);
  /// The same of an allocation of another job, or of one that is stopping.
  void evict(const model::Allocation& alloc);
  void spare(const model::Allocation& alloc);
  bool is_stopped(const model::Allocation& alloc) const { return stopped_.contains(alloc.id); }
  /// Sets `is_leaving` on a live allocation of the snapshot. Returns it as it was, or nullopt if nothing changed.
  std::optional<Live> mark_leaving(const model::Allocation& alloc);
  /// The plan places an allocation. `group` must outlive this.
  void place(SlotIndex index, std::string_view alloc_id, std::string_view group,
             const model::AllocatedResources& resources);
  /// The same on a node that only another version of the job may use.
  void place_elsewhere(const model::Node& node, std::string_view alloc_id, std::string_view group);
  /// Ports, cores and devices held on a node.
  Holdings& holdings(SlotIndex index);

  VolumePlan& volumes() { return volumes_; }
  /// Names the allocation that is to be placed next, for refuses_volumes().
  void look_for_volumes(const model::TaskGroup& group, std::string_view alloc_name) {
    volumes_.begin(group, alloc_name, stopped_);
  }
  std::string refuses_volumes(SlotIndex index) { return volumes_.refuses(node(index), stopped_); }

 private:
  // What the nodes of one kind are to the job.
  struct Use {
    bool is_in_pool = false;
    std::int32_t* ready_in_datacenter = nullptr;  // null: the job may not use them
    std::uint32_t class_id = 0;
  };
  void add_nodes(const NodeView& nodes, const model::Job& job);
  Use use_of(const model::Node& node, const model::Job& job);
  Live add_live(const model::Allocation& alloc);
  void load(Slot& slot);
  std::optional<Live> forget_live(const model::Allocation& alloc);
  void change_usage(const model::Allocation& alloc, bool comes);

  const state::State* snapshot_;
  std::vector<Slot> slots_;  // by node id
  std::vector<std::string_view> classes_{""};
  std::map<std::string_view, std::uint32_t> class_ids_;
  std::map<std::string, std::int32_t> ready_by_datacenter_;
  std::int32_t nodes_in_pool_ = 0;
  std::map<std::string, Live, std::less<>> live_;
  std::set<std::string, std::less<>> stopped_;
  std::set<std::string> stopped_while_leaving_;
  std::map<std::string_view, std::string_view> stopping_by_name_;  // to IDs
  std::unordered_map<SlotIndex, Holdings> holdings_;               // never walked
  VolumePlan volumes_;
};

/// May the job use nodes of this datacenter? Patterns may hold `*`.
bool wants_datacenter(const model::Job& job, std::string_view datacenter);
/// May the job use nodes of this pool? Pool `all` is every pool; no name is `default`.
bool wants_pool(const model::Job& job, std::string_view pool);

}  // namespace core::scheduler
