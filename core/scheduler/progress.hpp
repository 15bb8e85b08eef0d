// A service group's deployment progress, computed from its allocations. The deployment's own counters never decrease:
// they count a replaced instance twice, and still count a terminal canary.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string_view>

#include "core/model/deployment.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// Whether the client or an operator marked the allocation healthy. It may have stopped since.
bool was_healthy(const model::Allocation& alloc);
/// Whether the allocation was placed as a canary and still has the canary flag.
bool has_canary_mark(const model::Allocation& alloc);

class Progress {
 public:
  /// `allocs` must belong to one group. With an empty `deployment_id` there is no progress and nothing to wait for.
  Progress(std::string_view deployment_id, std::span<const model::Allocation* const> allocs);

  /// Whether an allocation with this index became healthy in the deployment. Later failures are handled by ordinary
  /// repair.
  bool is_proven(std::int32_t index) const { return proven_.contains(index); }
  /// Whether any instance has an allocation in the deployment but has not become healthy yet.
  bool is_waiting() const { return waiting_; }
  /// Whether enough canaries are running and healthy or, with no canaries to promote, all instances have become
  /// healthy.
  bool is_done(const model::DeploymentState& state) const;

 private:
  std::set<std::int32_t> proven_;
  bool waiting_ = false;
  std::int32_t healthy_canaries_ = 0;
};

}  // namespace core::scheduler
