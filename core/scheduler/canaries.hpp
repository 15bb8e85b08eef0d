// The unpromoted canaries of one group. They run alongside the current allocations, and each has the index of the
// allocation it will replace. Promoted canaries are ordinary allocations.
//
// Invariant: apart from standbys, no more than `desired_canaries` of them are live or being placed.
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

  /// True if the allocation is a canary that is not promoted. It is stopped if its deployment is over.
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
