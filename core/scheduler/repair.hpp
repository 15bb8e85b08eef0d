// Keeps a group at its count: replaces allocations that failed, are lost or must move, and fills empty instances.
//
// Repair does not wait for a deployment. While the deployment is paused, has failed or awaits promotion, an outdated
// allocation is replaced with the same job version, so that repair does not roll out the new one.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/scheduler/instances.hpp"
#include "core/scheduler/reconcile.hpp"

namespace core::scheduler {

class Repair {
 public:
  /// A version of the job. Null means the current version.
  using Version = std::shared_ptr<const model::Job>;

  /// The references must outlive this object.
  Repair(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group, WallTime now,
         Reconciled& out)
      : snapshot_(snapshot), job_(job), group_(group), now_(now), out_(out), counts_(out.updates[group.name]) {}

  /// Stops surplus allocations, and schedules the next check of standbys (allocations that were replaced while
  /// disconnected).
  void clear_away(const Instances& instances);
  /// Replaces an instance's allocation if that is due, and schedules its next check. Returns true if it was replaced.
  bool mend(std::int32_t index, const Claim& holder, const Version& version, bool canary);
  /// Schedules the next check of an allocation that is not replaced now.
  void leave_in_place(const Claim& holder);
  /// Places an allocation for an instance that has none.
  void fill(std::int32_t index, const Version& version, bool canary);
  /// Stops an unneeded allocation, unless it is already stopped or is completed batch work.
  void stop(const Claim& claim, std::string_view why);

  /// Returns the instances for which this pass placed a non-canary allocation of the current job version.
  const std::vector<std::int32_t>& renewed() const { return renewed_; }
  /// The number of allocations that this pass places. Migrations are excluded, because their predecessors still run.
  std::int32_t starting() const { return starting_; }

 private:
  Missing& place(std::int32_t index, const Version& version, bool canary);
  void replace_migrating(const model::Allocation& alloc, Missing& missing);
  void replace_lost(const model::Allocation& alloc, Missing& missing);
  void replace_failed(const model::Allocation& alloc, Missing& missing);

  const state::State& snapshot_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  WallTime now_;
  Reconciled& out_;
  model::DesiredUpdates& counts_;
  std::vector<std::int32_t> renewed_;
  std::int32_t starting_ = 0;
};

}  // namespace core::scheduler
