// How a new version of a job takes the place of the old one: by a deployment, which says how many allocations may
// change at a time and whether canaries go first (server-internals.md §14, §17).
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

/// It runs, and is not known or suspected to be unhealthy.
bool is_well(const model::Allocation& alloc);

class Rollout {
 public:
  /// `job` is null, or stopped, when nothing is to run any more. `acts`: all servers of the region know deployments;
  /// while one does not, updates are carried out at once.
  Rollout(const state::State& snapshot, const model::Job* job, const model::Evaluation& eval, bool acts);

  /// One group's part of it.
  struct Part {
    bool known = false;  // the deployment has the group already
    model::DeploymentState state;
    /// Canaries run, or are to run, and nobody has let the rest follow.
    bool canarying() const { return state.desired_canaries > 0 && !state.promoted; }
  };
  Part part_of(const model::TaskGroup& group) const;

  /// Has the group's update block an effect?
  bool governs(const model::TaskGroup& group) const;
  /// Allocations of the new version may be placed, beside canaries.
  bool goes_on(const Part& part) const;
  bool is_paused() const;
  bool has_failed() const;
  /// The deployment of the job's current version has succeeded.
  bool has_succeeded() const { return succeeded_; }
  /// The ID of the deployment of the job's current version; empty when there is none, or it has succeeded.
  std::string_view current_id() const { return current_ != nullptr ? std::string_view(current_->id) : ""; }
  bool has_group(const std::string& name) const { return current_ != nullptr && current_->task_groups.contains(name); }
  bool is_of_current(const model::Allocation& alloc) const {
    return current_ != nullptr && alloc.deployment_id == current_->id;
  }
  /// It is a canary of the current deployment.
  bool is_canary(const model::Allocation& alloc) const { return canaries_.contains(alloc.id); }

  /// How many allocations of the group may be replaced now. `kept` are those on nodes that are fine.
  std::int32_t may_change(const model::TaskGroup& group, const Part& part,
                          const std::vector<const model::Allocation*>& kept, bool anything_to_replace) const;

  /// Puts those first that are not well, and says how many go now, of the `allowed`: one that is well stays while as
  /// many of the group as may change at a time are not.
  std::size_t first_to_go(const model::TaskGroup& group, const std::vector<const model::Allocation*>& kept,
                          std::vector<const model::Allocation*>& replaced, std::int32_t allowed) const;

  /// What the pass over a group came to. `open`: something of it is still to be done.
  void settle(const model::TaskGroup& group, Part part, bool begins, bool open);

  struct Result {
    std::shared_ptr<model::Deployment> begun;  // without id
    std::vector<model::DeploymentChange> changes;
    /// Whose id new allocations bear, unless `begun` is there. Null: none.
    state::Ref<model::Deployment> current;
  };
  /// After all groups.
  Result finish();

 private:
  const model::Job* job_;
  std::int32_t priority_;
  bool acts_;
  state::Ref<model::Deployment> current_;  // of the job's current version, unless it was successful
  std::shared_ptr<model::Deployment> begun_;
  std::vector<model::DeploymentChange> changes_;
  std::set<std::string_view> canaries_;   // into the snapshot
  state::Ref<model::Deployment> latest_;  // keeps them
  bool succeeded_ = false;
  bool complete_ = true;
};

}  // namespace core::scheduler
