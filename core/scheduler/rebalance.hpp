// Plans a rebalance: it makes moves that improve a group's balance (balance.hpp) in a copy of the state, until no
// such move is left. The leader carries the plan out (core/server/leader/rebalancing.hpp).
//
// Invariants:
// - Each move fits without preemption once the moves before it are complete.
// - After all moves of a plan that is not partial, the next plan is empty.
// - The same state gives the same plan.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/base/budget.hpp"
#include "core/model/rebalance.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

inline constexpr std::size_t max_rebalance_moves = 500;
/// Half of a request's budget, so that a partial plan can still be returned.
inline constexpr std::uint64_t max_rebalance_steps = 500'000'000;

struct RebalancePlan {
  /// A group without moves, or one whose further moves are impossible.
  struct Stay {
    std::string namespace_;
    std::string job_id;
    std::string task_group;
    std::string reason;
  };
  std::vector<model::RebalanceMove> moves;
  std::vector<Stay> stays;
  bool is_partial = false;  // planning stopped at one of the limits above, or at the end of its budget
};

RebalancePlan plan_rebalance(const state::State& snapshot, std::span<const state::Ref<model::Job>> jobs,
                             base::Budget& budget);

}  // namespace core::scheduler
