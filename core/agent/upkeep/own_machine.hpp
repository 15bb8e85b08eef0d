// Watches whether a member of a managed cluster still is the machine that it says it is.
//
// It warns while no interface has the advertised address. If the leader finds that this agent is a copy of a running
// member, it marks the disk (trust::copy_file), waits for the copied tasks to stop, and ends the agent.
#pragma once

#include "core/agent/halves/client_half.hpp"

namespace core::agent {

class OwnMachine {
 public:
  OwnMachine(const Config& config, Calls& calls, ClientHalf& client)
      : config_(config), calls_(calls), client_(client) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, Started, world::NetworkChanged>;
  void on(Turn& turn, const Started&) { set_stale(turn, config_.lacks_interface_ip); }
  void on(Turn& turn, const world::NetworkChanged& event);
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return look_at_; }

 private:
  void set_stale(Turn& turn, bool is_stale);

  const Config& config_;
  Calls::Owner calls_;
  ClientHalf& client_;
  bool is_stale_ = false;
  std::optional<Instant> found_copy_at_;
  Instant look_at_ = Instant::never();  // whether a copy's tasks have stopped
};

}  // namespace core::agent
