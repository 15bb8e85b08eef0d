// Measures how well the allocations of a group follow its spreads and affinities.
//
// The measure has two parts, and the first takes precedence. Lower is better.
// 1. Spread: the weighted sum of the squared differences between each value's allocations and its target.
// 2. Preference: the scheduler's penalty for allocations that share a node, minus its affinity scores.
//
// Invariant: the difference between two costs is proportional to the change of the measure when one allocation moves
// between their nodes. A sequence of improving moves therefore ends. The selector's scores lack this property, because
// they include bin packing.
#pragma once

#include <compare>
#include <cstdint>
#include <span>
#include <vector>

#include "core/model/job.hpp"
#include "core/model/node.hpp"

namespace core::scheduler {

/// The affinities of the job, the group and its tasks.
std::vector<model::Affinity> affinities_in(const model::Job& job, const model::TaskGroup& group);

inline bool has_preferences(const model::Job& job, const model::TaskGroup& group) {
  return !job.spreads.empty() || !group.spreads.empty() || !affinities_in(job, group).empty();
}

class Balance {
 public:
  struct Cost {
    std::int64_t spread = 0;
    std::int64_t preference = 0;
    std::int64_t aversion = 0;  // the part of `preference` that comes from affinities
    friend auto operator<=>(const Cost&, const Cost&) = default;

    /// Sharing a node can prevent a move, but is no reason for one.
    bool improves_on(const Cost& other) const {
      return spread != other.spread ? spread < other.spread
                                    : preference < other.preference && aversion < other.aversion;
    }
  };

  /// Starts without allocations. The other functions take a position in `nodes`.
  Balance(const model::Job& job, const model::TaskGroup& group, std::span<const model::Node* const> nodes);

  /// `by` is 1 when an allocation arrives, and -1 when one leaves.
  void change(std::size_t node, int by);
  /// The cost of one more allocation on the node.
  Cost cost_on(std::size_t node) const;

 private:
  /// A share is a target, or one value of an even spread. Share 0 has the nodes that should get nothing.
  struct Shares {
    std::int64_t weight = 0;
    std::vector<std::size_t> of_node{};
    std::vector<std::int64_t> excess{};  // by share: allocations above its target, in hundredths
  };
  Shares shares_of(const model::Spread& spread, std::span<const model::Node* const> nodes) const;

  std::int64_t count_;
  std::vector<Shares> spreads_;
  std::int64_t affinity_weights_ = 0;
  std::vector<std::int64_t> affinity_;  // by node: the sum of the matching weights
  std::vector<std::int64_t> allocs_;    // by node
};

}  // namespace core::scheduler
