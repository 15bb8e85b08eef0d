// Tracks the servers' feature levels from gossip, which limit what the leader may write (README.md, "Levels").
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/server/start/cluster_identity.hpp"

namespace core::server {

class Levels {
 public:
  /// In the server's directory. It has a line "ID LEVEL" for each other server that formed the cluster with this one.
  static constexpr const char* founders_file = "founders";

  Levels(const Config& config, Replica& replica, const GossipPool& pool, const ClusterIdentity& cluster)
      : config_(config), replica_(replica), pool_(pool), cluster_(cluster) {}

  /// Call this once the log is recovered. `founders` is the content of that file, or empty.
  void begin(Turn& turn, std::string_view founders);
  /// Passes the region's current level to Consensus.
  void update(Turn& turn) { replica_->know(region_level(), turn.out); }

  using Hooks = parts::Hooks<MembersChanged, Consensus::ConfigurationChanged, Consensus::LeadershipChanged>;
  void on(Turn& turn, const MembersChanged&) { update(turn); }
  void on(Turn& turn, const Consensus::ConfigurationChanged&);
  void on(Turn& turn, const Consensus::LeadershipChanged&) { update(turn); }

 private:
  RegionLevel region_level() const;
  void store_founders(Turn& turn);

  const Config& config_;
  Replica& replica_;
  const GossipPool& pool_;
  const ClusterIdentity& cluster_;
  bool has_joined_ = false;                        // this server has had a Raft configuration
  std::map<std::string, std::uint32_t> founders_;  // their levels when the cluster was formed, by ID
};

}  // namespace core::server
