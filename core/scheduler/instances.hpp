// Which allocation holds each instance of a group. An instance is an index, as in "job.group[3]".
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
    std::string_view why;  // the description of its stop
  };

  /// Gives each index to the best of the claims to it.
  Instances(const model::TaskGroup& group, const std::vector<Claim>& claims);

  /// Makes all claims surplus whose index is not in 0..count-1.
  void limit_to(std::int32_t count);
  /// Lets surplus allocations that run hold the instances that have none that runs, although their index is another:
  /// a lower count must not stop what works and keep what does not. The next update gives them the right name.
  void fill_from_surplus(std::int32_t count, const model::Job& job, const Rollout& rollout);

  /// By instance.
  const std::map<std::int32_t, Claim>& holders() const { return holders_; }
  /// Allocations that were replaced while their node is silent. They compete with their replacement if they return.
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
