// The unpromoted canaries of one group. They run alongside the current allocations, and each has the index of the
// allocation it will replace. Promoted canaries are ordinary allocations.
//
// Invariant: at most `desired_canaries` canaries are live or being placed, not counting disconnected ones that were
// already replaced (standbys).
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "core/scheduler/repair.hpp"

namespace core::scheduler {

class Canaries {
 public:
  /// The arguments must outlive this object.
  Canaries(const state::State& snapshot, const model::TaskGroup& group, const Rollout& rollout, Repair& repair)
      : snapshot_(snapshot), group_(group), rollout_(rollout), repair_(repair) {}

  /// Returns true if the allocation is an unpromoted canary, which this class then handles. The canary is stopped if
  /// its deployment has ended.
  bool take(const Claim& claim);
  /// Repairs the canaries passed to take() and places missing ones. Returns the number left unchanged.
  std::uint64_t keep_up(std::int32_t desired, const Instances& instances, const std::set<std::int32_t>& outdated);

 private:
  bool is_promoted(const model::Allocation& alloc) const;

  const state::State& snapshot_;
  const model::TaskGroup& group_;
  const Rollout& rollout_;
  Repair& repair_;
  std::vector<Claim> claims_;
  std::set<std::int32_t> vacated_;  // indexes of canaries that ended without a failure
};

}  // namespace core::scheduler
