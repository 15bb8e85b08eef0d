// Addresses Raft's outgoing messages, and drops incoming ones that are for another server or from another cluster.
#pragma once

#include <cstdint>
#include <vector>

#include "core/server/consensus/moved_voter.hpp"
#include "core/server/leader/leader_role.hpp"

namespace core::server {

class RaftLink {
 public:
  RaftLink(const Config& config, Replica& replica, const GossipPool& pool, const ClusterIdentity& cluster,
           LeaderRole& leader)
      : config_(config), replica_(replica), pool_(pool), cluster_(cluster), leader_(leader) {}

  /// Moves the message out of `send`.
  void send(Turn& turn, Consensus::Send& send);
  void add_metrics(std::vector<base::Metric>& out) const;

  using Hooks = parts::Hooks<RaftReceived, PeerLost, MembersChanged>;
  void on(Turn& turn, const MembersChanged&);
  void on(Turn& turn, const RaftReceived& received);
  void on(Turn& turn, const PeerLost& lost);

 private:
  struct Dropped {
    /// Counts a message, and returns whether to log it.
    bool add(Instant now);
    std::uint64_t count = 0;
    Instant log_again_at{};
  };

  bool may_deliver(Turn& turn, const wire::rpc::RaftCarried& carried);
  bool is_beyond(Turn& turn, const raft::ServerId& to, const raft::Message& message);

  const Config& config_;
  Replica& replica_;
  const GossipPool& pool_;
  const ClusterIdentity& cluster_;
  LeaderRole& leader_;
  Dropped misdirected_;
  Dropped of_other_cluster_;
  MovedVoter moved_voter_;
  bool has_withheld_votes_ = false;
};

}  // namespace core::server
