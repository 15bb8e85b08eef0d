// The one answer to "is this update destructive?".
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "core/scheduler/selector.hpp"

namespace core::scheduler {

enum class UpdateKind {
  none,         // it has the current version
  in_place,     // it can get the current version while it runs
  destructive,  // its tasks have changed, or the current version may not run on its node
};

/// While it lives, the selector lacks the allocations that are known to leave, so nothing may be placed. All arguments
/// must outlive it.
class UpdateRule {
 public:
  UpdateRule(const state::State& snapshot, const model::Job& job, Cluster& cluster, Selector& selector)
      : snapshot_(snapshot), job_(job), cluster_(cluster), selector_(selector) {}
  UpdateRule(const UpdateRule&) = delete;
  UpdateRule& operator=(const UpdateRule&) = delete;
  ~UpdateRule();

  /// The allocation will be stopped, so it is not in the way of others (`distinct_hosts`, `distinct_property`).
  void discount(const model::Allocation& alloc);
  /// Ask once for each allocation. Of two that exclude each other, the one that is asked about first has to leave.
  UpdateKind kind_of(const model::Allocation& alloc, const model::TaskGroup& group);

 private:
  bool can_stay(const model::Allocation& alloc, const model::TaskGroup& group);
  bool meets_constraints(const model::Node& node, const model::TaskGroup& group);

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
