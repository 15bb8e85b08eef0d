// Creates and cancels follow-up evaluations, which run later to reschedule an allocation or to handle its disconnect
// timeout.
//
// Invariant: after a pass, each delayed allocation references a pending evaluation, and the job has no other delayed
// follow-up. An unused follow-up would keep a finished job from becoming dead.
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
  /// `out` must already contain all its stops. The arguments must outlive this object.
  FollowUps(const state::State& snapshot, const model::Evaluation& eval, Scheduled& out);

  bool is_stopped(const model::Allocation& alloc) const { return stop_of_.contains(alloc.id); }
  /// Assigns each allocation a follow-up evaluation, unless it has one or the plan stops it.
  void arrange(std::vector<Later> later, const model::Job& job, Rng& rng);
  /// Adds an evaluation that runs right after this one, if the plan stops an allocation whose replacement found no
  /// node.
  void revisit_vacated(const std::vector<Missing>& missing, const model::Job& job, Rng& rng);
  /// Cancels the pending follow-ups that arrange() did not use.
  void cancel_unneeded();

 private:
  bool has_follow_up(const Later& later) const;
  const std::string& evaluation_for(const Later& later, const model::Job& job, Rng& rng);
  model::Evaluation& add_evaluation(model::EvalTrigger trigger, const model::Job& job, Rng& rng);
  void note(const Later& later, const std::string& eval_id);

  const state::State& snapshot_;
  const model::Evaluation& eval_;
  Scheduled& out_;
  std::map<std::string, std::size_t> stop_of_;  // allocation ID to index in the plan's stops
  std::set<std::string> needed_;                // IDs of existing follow-up evaluations that are still needed
  WallTime first_of_last_;                      // the earliest time covered by the newest evaluation
};

}  // namespace core::scheduler
