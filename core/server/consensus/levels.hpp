// Tracks the servers' feature levels from gossip, which limit what the leader may write (README.md, "Levels").
#pragma once

#include "core/server/start/cluster_identity.hpp"

namespace core::server {

class Levels {
 public:
  Levels(const Config& config, Replica& replica, const GossipPool& pool, const ClusterIdentity& cluster)
      : config_(config), replica_(replica), pool_(pool), cluster_(cluster) {}

  /// Passes the region's current level to Consensus.
  void update(Turn& turn) { replica_->know(region_level(), turn.out); }

  using Hooks = parts::Hooks<MembersChanged, Consensus::ConfigurationChanged, Consensus::LeadershipChanged>;
  void on(Turn& turn, const MembersChanged&) { update(turn); }
  void on(Turn& turn, const Consensus::ConfigurationChanged&) { update(turn); }
  void on(Turn& turn, const Consensus::LeadershipChanged&) { update(turn); }

 private:
  RegionLevel region_level() const;

  const Config& config_;
  Replica& replica_;
  const GossipPool& pool_;
  const ClusterIdentity& cluster_;
};

}  // namespace core::server
