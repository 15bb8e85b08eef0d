// The delayed evaluations that allocations wait for.
//
// Invariant: after a pass, each allocation that waits for a time names a pending evaluation, and no other follow-up of
// the job is pending. One that nothing waits for would keep a finished job from being dead.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/scheduler/reconcile.hpp"
#include "core/scheduler/scheduler.hpp"

namespace core::scheduler {

class FollowUps {
 public:
  /// `out` has all its stops. All arguments must outlive it.
  FollowUps(const state::State& snapshot, const model::Evaluation& eval, Scheduled& out);

  bool is_stopped(const model::Allocation& alloc) const { return stop_of_.contains(alloc.id); }
  /// Gives each of them an evaluation, unless it has one or the plan stops it.
  void arrange(std::vector<Later> later, const model::Job& job, Rng& rng);
  /// Cancels the pending follow-ups that arrange() has not found a use for.
  void cancel_unneeded();

 private:
  bool has_follow_up(const Later& later) const;
  const std::string& evaluation_for(const Later& later, const model::Job& job, Rng& rng);
  void note(const Later& later, const std::string& eval_id);

  const state::State& snapshot_;
  const model::Evaluation& eval_;
  Scheduled& out_;
  std::map<std::string, std::size_t> stop_of_;  // by allocation: its place in the plan's stops
  std::set<std::string> needed_;                // evaluations of earlier passes
  WallTime first_of_last_;                      // the earliest time that the last new evaluation stands for
};

}  // namespace core::scheduler
