// A Raft log belongs permanently to the cluster that created it. The first leader stores the cluster name in the Raft
// configuration, so the log, snapshots and peers.json all include the name. Raft messages and gossip also carry it (see
// "Clusters" in README.md).
#include <algorithm>
#include <string>

#include "core/server/impl.hpp"

namespace core::server {

const std::string& Server::Impl::own_cluster() const {
  static const std::string none;
  return consensus_ && consensus_->raft() != nullptr ? consensus_->raft()->configuration().cluster : none;
}

// Whether the member belongs to another cluster. Returns false for a voter in our Raft configuration, even if it
// advertises another cluster name. Such a voter is a former leader whose cluster name was never committed, and
// replication will correct the name.
bool Server::Impl::is_stranger(const ServerMember& member) const {
  return !member.cluster.empty() && !own_cluster().empty() && member.cluster != own_cluster() &&
         !consensus_->raft()->configuration().is_voter(member.id);
}

bool Server::Impl::is_of_own_cluster(const wire::rpc::RaftCarried& carried) const {
  const raft::Configuration& own = consensus_->raft()->configuration();
  // A server without a cluster accepts the first cluster that contacts it.
  if (own.servers.empty() || carried.cluster == own.cluster || own.contains(carried.from)) return true;
  if (carried.cluster.empty() || !own.cluster.empty()) return false;
  // This log predates the cluster name, and the sender joined later. Accept the sender if a known peer advertises the
  // same name.
  return std::ranges::any_of(own.servers, [&](const raft::Server& peer) {
    const ServerMember* const member = membership_->find(peer.id);
    return peer.id != id_ && member != nullptr && member->alive() && member->cluster == carried.cluster;
  });
}

void Server::Impl::turn_away(Now now, const wire::rpc::RaftCarried& carried, Effects& effects) {
  ++turned_away_;
  if (now.instant < tell_turned_away_) return;
  tell_turned_away_ = now.instant + misdirected_interval;
  log(effects, world::LogLevel::error, "nomad.raft", "ignoring a Raft message from a server of another cluster",
      {{"from", carried.from}, {"its_cluster", carried.cluster}, {"cluster", own_cluster()}});
}

void Server::Impl::look_at_cluster(Now now, Effects& effects) {
  if (membership_->cluster() == own_cluster()) return;
  Membership::News news;
  membership_->belong_to(now, own_cluster(), effects.world, news);
  take_gossip_news(now, std::move(news), effects);
}

// Logs an error for each newly seen server of another cluster. Both clusters log it, because each sees the other's
// members in gossip.
void Server::Impl::look_for_strangers(Effects& effects) {
  for (const auto& [id, member] : membership_->region_servers()) {
    if (!member.alive() || !is_stranger(member)) {
      strangers_.erase(id);
    } else if (strangers_.insert(id).second) {
      log(effects, world::LogLevel::error, "nomad",
          "a server of another cluster has joined this region's gossip pool. The clusters exchange no state, and both "
          "keep their jobs. To add that server to this cluster, stop it, move its `server` directory away and restart "
          "it. To keep the clusters separate, correct the join addresses on that server or this one",
          {{"server", member.name},
           {"address", member.rpc.text()},
           {"its_cluster", member.cluster},
           {"cluster", own_cluster()}});
    }
  }
}

}  // namespace core::server
