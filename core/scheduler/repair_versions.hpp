// Chooses the job version for the allocations that Repair places in one group. This is the current version, unless the
// deployment is paused, has failed or awaits promotion.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "core/scheduler/repair.hpp"

namespace core::scheduler {

class RepairVersions {
 public:
  /// `outdated` comes from Updates::outdated(), and `vacated` lists the claims with Standing::vacated. All arguments
  /// except `snapshot`, `instances` and `vacated` must outlive this object.
  RepairVersions(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                 const Rollout& rollout, const Rollout::Part& part, const Instances& instances,
                 const std::set<std::int32_t>& outdated, const std::vector<Claim>& vacated);

  bool is_held() const { return held_; }
  /// Returns the version for the replacement of `holder`.
  Repair::Version of_replacement(std::int32_t index, const Claim& holder) const;
  /// Returns the version for an empty instance, or nullopt if the instance is new in this version and must wait for the
  /// deployment.
  std::optional<Repair::Version> of_empty(std::int32_t index) const;

 private:
  void consider(const Repair::Version& version);

  const model::Job& job_;
  const model::TaskGroup& group_;
  const std::set<std::int32_t>& outdated_;
  bool held_;
  bool canarying_;
  bool failed_;
  std::set<std::int32_t> vacated_;
  Repair::Version previous_;  // the newest earlier version that the group runs, or ran last
};

}  // namespace core::scheduler
