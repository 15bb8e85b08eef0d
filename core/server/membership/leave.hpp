// Implements a server's graceful leave. The server waits until the others have a quorum without it, transfers
// leadership, leaves gossip, and waits to be removed as a Raft peer.
#pragma once

#include <string>

#include "core/server/leader/leader_role.hpp"

namespace core::server {

class Leave {
 public:
  Leave(Replica& replica, GossipPool& pool, LeaderRole& leader) : replica_(replica), pool_(pool), leader_(leader) {}

  using Hooks = parts::Hooks<parts::Timer, LeaveRequested, GossipRan, Consensus::LeadershipChanged,
                             Consensus::ConfigurationChanged, Consensus::ConfigurationCommitted>;
  void on(Turn& turn, const LeaveRequested&);
  void on(Turn& turn, const GossipRan& ran);
  void on(Turn& turn, const Consensus::LeadershipChanged&) { advance(turn); }
  void on(Turn& turn, const Consensus::ConfigurationChanged&) { advance(turn); }
  void on(Turn& turn, const Consensus::ConfigurationCommitted&) { advance(turn); }
  void wake(Turn& turn) { advance(turn); }
  Instant deadline() const { return step_ends_; }

 private:
  static constexpr Duration step_timeout = 5s;
  static constexpr Duration quorum_timeout = 60s;  // the longest wait for a dead voter to be removed
  enum class Step { none, waiting_for_quorum, handing_over, leaving_gossip, waiting_for_removal, done };

  void enter(Step step, Instant ends);
  void advance(Turn& turn);
  bool others_can_decide(Now now) const;
  std::string silent_voters(Now now) const;

  Replica& replica_;
  GossipPool& pool_;
  LeaderRole& leader_;
  Step step_ = Step::none;
  Instant step_ends_ = Instant::never();
  Instant gives_up_at_ = Instant::never();
  bool has_logged_wait_ = false;  // for a leader that cannot remove this server yet
};

}  // namespace core::server
