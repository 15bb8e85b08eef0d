#include "core/server/start/cluster_identity.hpp"
#include "core/base/log_lines.hpp"
#include "core/trust/authority.hpp"

#include <algorithm>

namespace core::server {

// Whether the member belongs to another cluster. Returns false for a voter in our Raft configuration, even if it
// advertises another cluster name. Such a voter is a former leader whose cluster name was never committed, and
// replication will correct the name.
bool ClusterIdentity::is_stranger(const ServerMember& member) const {
  return !member.cluster.empty() && !replica_.cluster().empty() && member.cluster != replica_.cluster() &&
         !replica_.peers().is_voter(member.id);
}

bool ClusterIdentity::is_of_own_cluster(const wire::rpc::RaftCarried& carried) const {
  const raft::Configuration& own = replica_.peers();
  // A server without a cluster accepts the first cluster that contacts it.
  if (own.servers.empty() || carried.cluster == own.cluster || own.contains(carried.from)) return true;
  if (carried.cluster.empty() || !own.cluster.empty()) return false;
  // This log predates the cluster name, and the sender joined later. Accept the sender if a known peer advertises the
  // same name.
  return std::ranges::any_of(own.servers, [&](const raft::Server& peer) {
    const ServerMember* const member = pool_->find(peer.id);
    return peer.id != replica_.id() && member != nullptr && member->alive() && member->cluster == carried.cluster;
  });
}

std::vector<std::string> ClusterIdentity::server_addresses() const {
  std::vector<std::string> out;
  if (!pool_.is_open()) return out;
  for (const auto& [id, server] : pool_->region_servers())
    if (server.alive() && !is_stranger(server) &&
        !(replica_.has_raft() && replica_.raft().is_leader() && trust::is_excluded(replica_->state(), server.name)))
      out.push_back(server.rpc.text());
  return out;
}

// Logs an error for each newly seen server of another cluster. Both clusters log it, because each sees the other's
// members in gossip.
void ClusterIdentity::on(Turn& turn, const MembersChanged&) {
  for (const auto& [id, member] : pool_->region_servers()) {
    if (!member.alive() || !is_stranger(member)) {
      strangers_.erase(id);
    } else if (strangers_.insert(id).second) {
      turn.log(world::LogLevel::error, "nomad", log_line::foreign_server,
               {{"server", member.name},
                {"address", member.rpc.text()},
                {"its_cluster", member.cluster},
                {"cluster", replica_.cluster()}});
    }
  }
}

}  // namespace core::server
