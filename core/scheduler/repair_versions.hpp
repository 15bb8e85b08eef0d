// Which version of the job repair places in one group. It is the current one, unless the deployment is held: it waits
// for promotion, is paused or has failed.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "core/scheduler/repair.hpp"

namespace core::scheduler {

class RepairVersions {
 public:
  /// `outdated`: as Updates says. `vacated`: the allocations with that standing. All but `snapshot`, `instances` and
  /// `vacated` must outlive it.
  RepairVersions(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                 const Rollout& rollout, const Rollout::Part& part, const Instances& instances,
                 const std::set<std::int32_t>& outdated, const std::vector<Claim>& vacated);

  /// For the replacement of a holder.
  Repair::Version of_replacement(std::int32_t index, const Claim& holder) const;
  /// For an instance without a holder. Empty: it is new with this version, and waits until the deployment goes on.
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
