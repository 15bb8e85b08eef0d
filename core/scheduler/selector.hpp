// Chooses a node for one allocation after the other: walks the shuffled nodes, ranks the first few that fit, takes
// the best, and tells how it came to that (server-internals.md §13, "Node limit" and "Scoring").
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.hpp"
#include "core/model/allocation.hpp"
#include "core/model/job.hpp"
#include "core/scheduler/cluster.hpp"
#include "core/scheduler/device_requests.hpp"
#include "core/scheduler/distinct.hpp"
#include "core/scheduler/exclusions.hpp"
#include "core/scheduler/feasibility.hpp"
#include "core/scheduler/spread.hpp"

namespace core::scheduler {

enum class Algorithm { binpack, spread };

/// A node for an allocation, and what it gets there.
struct Choice {
  SlotIndex slot = no_slot;
  model::AllocatedResources resources;
};

class Selector {
 public:
  /// All must outlive it. Draws the order of the nodes from `rng`, and later the dynamic ports.
  Selector(Cluster& cluster, const model::Job& job, Algorithm algorithm, std::size_t node_limit, Rng& rng);

  struct Wishes {
    std::span<const SlotIndex> penalised;  // nodes on which this allocation failed before
    SlotIndex preferred = no_slot;         // taken if it will do at all: where its sticky disk is
  };
  /// The best node of those looked at, or none. Changes nothing but the place in the walk.
  std::optional<Choice> select(const model::TaskGroup& group, const Wishes& wishes);
  /// Can the group run on this one node now? For allocations that belong there; metrics() tells why not.
  std::optional<Choice> select_on(const model::TaskGroup& group, SlotIndex slot);
  /// Could it stay there, with the ports and devices it has? The caller has taken its own usage out of the cluster.
  bool can_stay(const model::TaskGroup& group, SlotIndex slot, const model::AllocatedResources& resources);
  /// How the last select() went.
  model::AllocMetric metrics() const;

  /// Changes of the plan, which the cluster hears of too.
  void place(const Choice& choice, std::string_view alloc_id, const model::TaskGroup& group);
  void stop(const model::Allocation& alloc);
  void restore(const model::Allocation& alloc);
  /// Leaves an allocation that will be replaced out of the spread and anti-affinity scores. It keeps its resources, and
  /// counts for distinct constraints, until it is stopped.
  void mark_leaving(const model::Allocation& alloc);

  /// Can the node run the group at all, whatever is on it?
  bool feasible(const model::TaskGroup& group, SlotIndex slot) { return feasibility_.refuses(group, slot).empty(); }
  /// Like feasible(), for an allocation that is there already and has its devices.
  bool may_stay(const model::TaskGroup& group, SlotIndex slot) { return feasibility_.may_stay(group, slot); }

  /// Do the job's other allocations keep the group from the node, by a distinct constraint?
  bool is_kept_apart(const model::TaskGroup& group, SlotIndex slot) {
    return !distinct_.empty() && !distinct_.refuses(group, slot, group_of(group).collisions[slot]).empty();
  }

  const Feasibility& feasibility() const { return feasibility_; }

 private:
  static constexpr Exclusions::Id not_asked = ~Exclusions::Id{0};

  /// What is known of a slot for a group; holds while the slot's generation stays.
  struct Known {
    std::uint32_t generation = ~std::uint32_t{0};
    Exclusions::Id exhausted = Exclusions::none;
    double binpack = 0;
    double anti_affinity = 0;
    double sum = 0;            // of binpack, devices, anti-affinity and affinity
    std::uint32_t scores = 0;  // how many of them count
  };
  struct Group {
    const model::TaskGroup* group;
    model::AllocatedResources resources;  // without ports and cores
    Capacity ask;
    std::int64_t cores = 0;
    bool holdings = false;  // asks for ports or cores
    std::vector<std::pair<CompiledConstraint, double>> affinities;
    double affinity_weights = 0;
    SpreadScorer spread;
    std::size_t limit = 0;
    std::vector<std::uint32_t> collisions;   // live allocations of the group, by slot
    std::vector<double> affinity;            // by slot; NaN: not known yet
    std::vector<Known> known;                // by slot
    std::vector<Exclusions::Id> infeasible;  // by slot: why the node can never run the group; or none, or not_asked
    std::map<SlotIndex, std::uint32_t> leaving{};  // the part of `collisions` that scores ignore
    DeviceRequests devices{*group};
    std::map<SlotIndex, double> device_scores{};  // as of `known`; only with device affinities
  };
  struct Ranked {
    SlotIndex slot = no_slot;
    double score = 0;
    double spread = 0;
    bool penalised = false;
  };

  Group& group_of(const model::TaskGroup& group);
  void change(const Live& live, int by);
  void start(Group& group);
  /// Ranks a node, or counts why it was left out.
  std::optional<Ranked> rank(Group& group, SlotIndex slot, const Wishes& wishes);
  /// Why the volumes or the distinct constraints of the plan so far keep the group from a node.
  Exclusions::Id refusal_of_plan(Group& group, SlotIndex slot);
  void judge(Group& group, SlotIndex slot);
  /// Adds the score of the node's devices, or returns false if too few are free.
  bool judge_devices(Group& group, SlotIndex slot);
  double affinity_of(Group& group, SlotIndex slot);
  double binpack(const Slot& slot, const Capacity& used) const;
  std::optional<Ranked> best_of_walk(Group& group, const Wishes& wishes);
  void remember(const Ranked& ranked);
  Choice choose(Group& group, SlotIndex slot);
  model::NodeScore explain(const Ranked& ranked) const;

  /// None for an empty reason.
  Exclusions::Id exclusion(Exclusions::Kind kind, std::string_view reason, SlotIndex slot);

  Cluster* cluster_;
  const model::Job* job_;
  Algorithm algorithm_;
  std::size_t node_limit_;
  Rng* rng_;
  Feasibility feasibility_;
  Distinct distinct_;
  std::vector<SlotIndex> order_;
  std::size_t offset_ = 0;  // the walk goes on where the last one ended
  std::vector<Group> groups_;

  // The last select().
  const Group* current_ = nullptr;
  std::int32_t evaluated_ = 0;
  Exclusions exclusions_;
  std::vector<Ranked> best_;  // the first few, best first
};

/// What a group asks for, as an allocation would hold it: without ports, cores and devices, which depend on the node.
model::AllocatedResources resources_of(const model::TaskGroup& group);
/// What the group would use on the node, which decides what a core is worth.
Capacity ask_with_cores(const model::TaskGroup& group, const model::Node& node);

}  // namespace core::scheduler
