// The canaries of one group that are not promoted. They run beside the holders of its instances, and each has the index
// of the holder that it will replace. Promoted canaries are ordinary allocations.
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
  /// All arguments must outlive it.
  Canaries(const state::State& snapshot, const model::TaskGroup& group, const Rollout& rollout, Repair& repair)
      : snapshot_(snapshot), group_(group), rollout_(rollout), repair_(repair) {}

  /// True if the allocation is a canary that is not promoted. It is stopped if its deployment is over.
  bool take(const Claim& claim);
  /// Repairs the canaries that were taken, and places those that are missing. Returns how many stay as they are.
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
