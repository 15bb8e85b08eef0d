// A Raft log belongs permanently to the cluster that created it. The first leader stores the cluster name in the Raft
// configuration, so the log, snapshots and peers.json all include the name. Raft messages and gossip also carry it (see
// "Clusters" in README.md).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/server/membership/gossip_pool.hpp"

namespace core::server {

class ClusterIdentity {
 public:
  ClusterIdentity(const Replica& replica, const GossipPool& pool) : replica_(replica), pool_(pool) {}

  bool is_stranger(const ServerMember& member) const;
  bool is_of_own_cluster(const wire::rpc::RaftCarried& carried) const;
  /// The RPC addresses of this cluster's live servers.
  std::vector<std::string> server_addresses() const;

  using Hooks = parts::Hooks<MembersChanged>;
  void on(Turn& turn, const MembersChanged&);

 private:
  const Replica& replica_;
  const GossipPool& pool_;
  std::set<std::string> strangers_;  // IDs of the servers of other clusters that were logged
};

}  // namespace core::server
