// Carries out the running rebalance (core/scheduler/rebalance.hpp plans it).
//
// A move begins when the drain's pacing allows it (core/scheduler/pacing.hpp), and when the earlier moves off its
// target node are over. It marks the allocation for migration to that node. It is complete when the replacement is
// healthy and serves, and the old allocation has exited.
//
// If a replacement does not come to serve, the whole rebalance halts. If a job no longer matches the plan, only that
// job's remaining moves are skipped. All progress is in the state; a new leader only starts the timers again.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/server/leader/duty.hpp"

namespace core::server {

class Rebalancing : public Duty {
 public:
  explicit Rebalancing(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return is_proposing_ ? Instant::never() : look_at_; }

 private:
  state::UpdateRebalance look(Now now, const model::Rebalance& rebalance);

  Leader& leader_;
  std::map<std::string, std::vector<std::size_t>, std::less<>> moves_;  // positions in the rebalance, by job key
  std::map<std::size_t, Instant> timeouts_;  // of the moves that wait for an allocation to serve
  Instant look_at_ = Instant::never();
  bool is_proposing_ = false;
};

}  // namespace core::server
