// Updates a group's allocations to the current job version, as fast as the deployment allows.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "core/scheduler/instances.hpp"
#include "core/scheduler/reconcile.hpp"

namespace core::scheduler {

class Updates {
 public:
  /// Uses `rule` to determine the kind of update for each holder (the allocation assigned to an instance). The other
  /// arguments must outlive this object.
  Updates(const model::Job& job, const model::TaskGroup& group, const Instances& instances, UpdateRule& rule);

  /// The instances whose holders need a destructive update.
  const std::set<std::int32_t>& outdated() const { return outdated_; }

  /// Makes add() also update the failed holders of older versions, which would otherwise be waited for in vain.
  void replace_failed() { replaces_failed_ = true; }
  /// Adds a holder that repair does not replace, and updates it in place if possible.
  void add(std::int32_t index, const Claim& holder, Reconciled& out);
  /// Replaces as many of the added holders as currently allowed. `starting` is the number of allocations that this pass
  /// already places, which count against `max_parallel`.
  void replace(const Rollout& rollout, const Rollout::Part& part, std::int32_t starting, Reconciled& out);

  /// How many of the added holders are updated, now or later.
  std::int32_t count() const { return count_; }

 private:
  const model::Job& job_;
  const model::TaskGroup& group_;
  std::set<std::int32_t> outdated_;
  std::set<std::int32_t> in_place_;
  std::vector<const model::Allocation*> staying_;
  std::vector<const model::Allocation*> to_replace_;
  // the instance index of each allocation in `to_replace_`, by allocation ID
  std::map<std::string_view, std::int32_t> instance_of_;
  std::int32_t count_ = 0;
  bool replaces_failed_ = false;
};

}  // namespace core::scheduler
