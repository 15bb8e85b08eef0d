// Assigns allocations to the instances of a group. An instance is an index, such as the 3 in "job.group[3]", and its
// assigned allocation is called its holder.
//
// Invariant: each claim is the holder of one instance, a standby, or surplus.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "core/scheduler/claims.hpp"

namespace core::scheduler {

class Instances {
 public:
  struct Surplus {
    Claim claim;
    std::string_view why;  // the `desired_description` to set when the allocation is stopped
  };

  /// Assigns each index to its best claim.
  Instances(const model::TaskGroup& group, const std::vector<Claim>& claims);

  /// Marks claims with an index outside 0..count-1 as surplus.
  void limit_to(std::int32_t count);
  /// Assigns running surplus allocations to empty or failed instances, even though their indexes differ, so that
  /// scaling down does not stop working allocations and keep broken ones. The next update corrects the names of the
  /// reassigned allocations.
  void fill_from_surplus(std::int32_t count, const model::Job& job, const Rollout& rollout);

  /// The holders, keyed by instance index.
  const std::map<std::int32_t, Claim>& holders() const { return holders_; }
  /// Allocations that were replaced while disconnected. If one reconnects, the scheduler keeps either it or its
  /// replacement.
  const std::vector<Claim>& standbys() const { return standbys_; }
  const std::vector<Surplus>& surplus() const { return surplus_; }

 private:
  void add_loser(const Claim& loser);
  bool may_stand_in(const Surplus& spare, const Rollout& rollout) const;

  std::map<std::int32_t, Claim> holders_;
  std::vector<Claim> standbys_;
  std::vector<Surplus> surplus_;
};

}  // namespace core::scheduler
