// Carries out the running rebalance (core/scheduler/rebalance.hpp plans it).
//
// A move begins when the drain's pacing allows it (core/scheduler/pacing.hpp), and when the earlier moves off its
// target node are over. It marks the allocation for migration to that node. It is complete when the replacement is
// healthy and serves, and the old allocation has exited.
//
// If a replacement does not come to serve, the whole rebalance halts. If a job no longer matches the plan, only that
// job's remaining moves are skipped. All progress is in the state; a new leader only starts the timers again.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// It has one key, because the moves of one job wait for those of others.
class Rebalancing : public Reconciler {
 public:
  explicit Rebalancing(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
