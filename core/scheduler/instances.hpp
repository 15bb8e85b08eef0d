// Assigns allocations to the instances of a group. An instance is an index, such as the 3 in "job.group[3]", and its
// assigned allocation is called its holder.
//
// Invariant: each claim is the holder of one instance, a standby, or surplus.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "core/scheduler/claims.hpp"

namespace core::scheduler {

class Instances {
 public:
  struct Surplus {
    Claim claim;
    std::string_view why;  // the `desired_description` to set when the allocation is stopped
    enum class Was { duplicate, holder, standby };
    Was was = Was::duplicate;  // its role before the count was applied
  };

  /// Assigns each index to its best claim.
  Instances(const model::TaskGroup& group, const std::vector<Claim>& claims);

  /// Marks claims with an index outside 0..count-1 as surplus.
  void limit_to(std::int32_t count);
  /// Marks the claims with these indexes as surplus.
  void drop(const std::set<std::int32_t>& indexes);
  /// Takes back what limit_to() and drop() marked. Returns the former holders by index; they do not rejoin holders().
  std::map<std::int32_t, Claim> take_back_dropped() { return take_back(nullptr); }
  std::map<std::int32_t, Claim> take_back(const std::set<std::int32_t>* only);
  /// Returns the lowest indexes without a holder, as many as are missing for `count`.
  std::vector<std::int32_t> empty_indexes(std::int32_t count) const;
  /// Assigns running allocations with duplicate names to empty or failed instances. The next update corrects the names.
  void fill_from_surplus(std::int32_t count, const model::Job& job, const Rollout& rollout);
  /// Gives the instance `next.index` to `next` if `old` holds it. Returns false otherwise.
  bool replace_holder(const Claim& old, const Claim& next);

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
