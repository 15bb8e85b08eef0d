// Rolls out a new job version through a deployment, which limits how many allocations change at a time and whether
// canaries go first.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// For programs of earlier releases. Use is_available() and the allocation's health.
bool is_well(const model::Allocation& alloc);

class Rollout {
 public:
  /// A null or stopped `job` means that nothing should run. `acts` is true if all servers in the region support
  /// deployments; otherwise updates are applied all at once.
  Rollout(const state::State& snapshot, const model::Job* job, const model::Evaluation& eval, bool acts);

  /// One group's part of the deployment.
  struct Part {
    bool known = false;  // the deployment already includes the group
    model::DeploymentState state;
    /// Whether the group needs canaries that have not been promoted yet.
    bool canarying() const { return state.desired_canaries > 0 && !state.promoted; }
  };
  Part part_of(const model::TaskGroup& group) const;

  /// Whether the group's `update` block applies.
  bool governs(const model::TaskGroup& group) const;
  /// Whether non-canary allocations of the new version may be placed.
  bool goes_on(const Part& part) const;
  bool is_paused() const;
  bool has_failed() const;
  /// Whether the deployment of the job's current version has succeeded.
  bool has_succeeded() const { return succeeded_; }
  /// The ID of the deployment of the job's current version; empty when there is none, or it has succeeded.
  std::string_view current_id() const { return current_ != nullptr ? std::string_view(current_->id) : ""; }
  bool has_group(const std::string& name) const { return current_ != nullptr && current_->task_groups.contains(name); }
  bool is_of_current(const model::Allocation& alloc) const {
    return current_ != nullptr && alloc.deployment_id == current_->id;
  }
  /// Whether the allocation is a canary of the current deployment.
  bool is_canary(const model::Allocation& alloc) const { return canaries_.contains(alloc.id); }

  const state::State& snapshot() const { return *snapshot_; }

  /// These two are for programs of earlier releases. Use Roster.
  std::int32_t may_change(const model::TaskGroup& group, const Part& part,
                          const std::vector<const model::Allocation*>& kept, bool anything_to_replace) const;

  std::size_t first_to_go(const model::TaskGroup& group, const std::vector<const model::Allocation*>& kept,
                          std::vector<const model::Allocation*>& replaced, std::int32_t allowed) const;

  /// Records the result of scheduling a group. `begins` means that the group needs a deployment, and `open` that work
  /// remains.
  void settle(const model::TaskGroup& group, Part part, bool begins, bool open);

  struct Result {
    std::shared_ptr<model::Deployment> begun;  // a new deployment, without an ID yet
    std::vector<model::DeploymentChange> changes;
    /// The deployment that new allocations belong to, unless `begun` is set. May be null.
    state::Ref<model::Deployment> current;
  };
  /// Returns the deployment changes for the plan. Call it after settle() has been called for every group.
  Result finish();

 private:
  const state::State* snapshot_;
  const model::Job* job_;
  std::int32_t priority_;
  bool acts_;
  state::Ref<model::Deployment> current_;  // the current version's deployment, unless it succeeded
  std::shared_ptr<model::Deployment> begun_;
  std::vector<model::DeploymentChange> changes_;
  std::set<std::string_view> canaries_;   // points into the snapshot
  state::Ref<model::Deployment> latest_;  // keeps `canaries_` valid
  bool succeeded_ = false;
  bool complete_ = true;
};

}  // namespace core::scheduler
