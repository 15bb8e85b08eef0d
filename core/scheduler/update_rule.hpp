// Decides whether an allocation's update is in-place or destructive.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "core/scheduler/selector.hpp"

namespace core::scheduler {

enum class UpdateKind {
  none,         // already at the current version
  in_place,     // can be updated while running
  destructive,  // its tasks have changed, or the current version may not run on its node
};

/// Do not place allocations while this object exists, because it temporarily removes the allocations that will be
/// stopped from the selector. The constructor's arguments must outlive this object.
class UpdateRule {
 public:
  UpdateRule(const state::State& snapshot, const model::Job& job, Cluster& cluster, Selector& selector)
      : snapshot_(snapshot), job_(job), cluster_(cluster), selector_(selector) {}
  UpdateRule(const UpdateRule&) = delete;
  UpdateRule& operator=(const UpdateRule&) = delete;
  ~UpdateRule();

  /// Excludes an allocation that will be stopped from `distinct_hosts` and `distinct_property` checks.
  void discount(const model::Allocation& alloc);
  /// Returns the kind of update that the allocation needs. Call once per allocation. If two allocations conflict, the
  /// one that is checked first needs a destructive update.
  UpdateKind kind_of(const model::Allocation& alloc, const model::TaskGroup& group);

 private:
  bool can_stay(const model::Allocation& alloc, const model::TaskGroup& group);
  bool meets_constraints(const model::Node& node, const model::TaskGroup& group);
  bool breaks_new_distinctness(const model::Allocation& alloc, const model::Node& node,
                               const model::TaskGroup& group) const;

  struct Rules {
    JobRules of_job;
    GroupRules of_group;
  };

  const state::State& snapshot_;
  const model::Job& job_;
  Cluster& cluster_;
  Selector& selector_;
  std::vector<const model::Allocation*> discounted_;
  std::map<std::string_view, Rules> rules_;  // by group, compiled when first needed
};

}  // namespace core::scheduler
