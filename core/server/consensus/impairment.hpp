// Notices that this server no longer keeps up with the log, although it may hear the leader: its disk hangs or has no
// room, or its link is too slow. It then says so in its log and in a gossip tag, and emits ImpairmentChanged.
#pragma once

#include <string>

#include "core/server/consensus/replica.hpp"
#include "core/server/membership/gossip_pool.hpp"

namespace core::server {

class Impairment {
 public:
  Impairment(const Replica& replica, GossipPool& pool) : replica_(replica), pool_(pool) {}

  using Hooks = parts::Hooks<parts::Timer, LeaderIndexSeen>;
  void on(Turn& turn, const LeaderIndexSeen& seen);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  bool is_behind() const { return replica_->state().index() < leader_index_ && !replica_->is_leader(); }
  std::string reason(Instant now) const;

  const Replica& replica_;
  GossipPool& pool_;
  std::uint64_t leader_index_ = 0;  // the oldest one seen that this server has not reached
  Instant leader_index_at_;
  std::string reason_;  // as announced; empty while the server keeps up
  Instant look_at_;     // while it does not
};

}  // namespace core::server
