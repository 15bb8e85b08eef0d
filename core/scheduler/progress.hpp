// How far one group of a service is in a deployment, judged by its allocations. The deployment's own counters only
// grow: they count an instance twice when it was replaced, and still count a canary that has ended.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string_view>

#include "core/model/deployment.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

/// Its client or an operator has declared it healthy. It may have ended since.
bool was_healthy(const model::Allocation& alloc);
/// It was placed as a canary, and no promotion has taken the mark away.
bool has_canary_mark(const model::Allocation& alloc);

class Progress {
 public:
  /// `allocs` are those of one group. An empty `deployment_id` has made no progress and waits for nothing.
  Progress(std::string_view deployment_id, std::span<const model::Allocation* const> allocs);

  /// An allocation with this index has become healthy in the deployment. What happens to it later is ordinary repair.
  bool is_proven(std::int32_t index) const { return proven_.contains(index); }
  /// An instance has an allocation of the deployment, and is not proven.
  bool is_waiting() const { return waiting_; }
  /// Enough canaries run and are healthy; or, without canaries to promote, all instances are proven.
  bool is_done(const model::DeploymentState& state) const;

 private:
  std::set<std::int32_t> proven_;
  bool waiting_ = false;
  std::int32_t healthy_canaries_ = 0;
};

}  // namespace core::scheduler
