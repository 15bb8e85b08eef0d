// Implements a server's graceful leave. The server waits until the others have a quorum without it, transfers
// leadership, leaves gossip, and waits to be removed as a Raft peer.
#include <algorithm>

#include "core/server/impl.hpp"

namespace core::server {

void Server::Impl::begin_leave(Now now, Effects& effects) {
  if (leave_ != Leave::no) return;
  log(effects, world::LogLevel::info, "nomad", "server starting leave");
  leave_ = Leave::waiting_for_quorum;
  leave_step_ends_ = leave_gives_up_ = now.instant + quorum_patience;
  if (!others_can_decide(now))
    log(effects, world::LogLevel::warn, "nomad",
        "leaving now would break quorum: waiting up to a minute for a dead server to be removed (`nomad server "
        "force-leave NAME` removes it immediately)",
        {{"silent", silent_voters(now)}});
  continue_leave(now, effects);
}

void Server::Impl::hand_over_and_leave(Now now, Effects& effects) {
  leave_ = Leave::handing_over;
  leave_step_ends_ = now.instant + leave_patience;
  std::vector<Consensus::Output> outputs;
  if (consensus_->is_leader() && consensus_->raft()->configuration().voters() > 1)
    consensus_->transfer(now, {}, outputs, effects.world);
  digest(now, std::move(outputs), effects);
}

bool Server::Impl::hears(Now now, const std::string& server_id) const {
  const raft::Raft& raft = *consensus_->raft();
  return std::ranges::any_of(raft.progress(), [&](const raft::Progress& peer) {
    return peer.id == server_id && !peer.is_unreachable() && now.instant - peer.heard < raft.config().heartbeat_timeout;
  });
}

// Whether the responsive peers form a quorum without this server. Only the leader can determine this, so other servers
// return true.
bool Server::Impl::others_can_decide(Now now) const {
  const raft::Configuration& peers = consensus_->raft()->configuration();
  if (!consensus_->is_leader() || !peers.is_voter(id_) || peers.voters() == 1) return true;
  const auto answering = std::ranges::count_if(
      peers.servers, [&](const raft::Server& peer) { return peers.is_voter(peer.id) && hears(now, peer.id); });
  return static_cast<std::size_t>(answering) >= (peers.voters() - 1) / 2 + 1;
}

std::string Server::Impl::silent_voters(Now now) const {
  std::string out;
  for (const raft::Server& peer : consensus_->raft()->configuration().servers) {
    if (peer.id == id_ || peer.suffrage != raft::Suffrage::voter || hears(now, peer.id)) continue;
    const ServerMember* const member = membership_->find(peer.id);
    out += (out.empty() ? "" : ", ") + (member != nullptr ? member->name : peer.address);
  }
  return out;
}

// Leadership is transferred first, so that the new leader removes this server like any other member that left. Each
// step has a timeout, so leaving finishes even if the peers are unreachable.
void Server::Impl::continue_leave(Now now, Effects& effects) {
  if (leave_ == Leave::no || leave_ == Leave::done) return;
  if (leave_ == Leave::waiting_for_quorum) {
    if (!others_can_decide(now) && now.instant < leave_step_ends_) return;
    hand_over_and_leave(now, effects);
  }
  const bool step_over = leave_step_ends_ <= now.instant;
  const raft::Configuration& peers = consensus_->raft()->configuration();
  const bool alone = peers.servers.empty() || (peers.servers.size() == 1 && peers.contains(id_));
  if (leave_ == Leave::handing_over && (alone || !consensus_->is_leader() || step_over)) {
    leave_ = Leave::leaving_gossip;
    leave_step_ends_ = now.instant + 2 * leave_patience;
    return gossip_event(now, gossip::LeaveRequested{}, effects);
  }
  if (leave_ == Leave::leaving_gossip && step_over) {
    leave_ = Leave::waiting_for_removal;
    leave_step_ends_ = now.instant + leave_patience;
  }
  if (leave_ != Leave::waiting_for_removal) return;
  // A leader that removes itself must stay until the change is committed, because no other server would complete it.
  const bool leads = consensus_->is_leader();
  const bool removed = !(leads ? consensus_->raft()->committed_configuration() : peers).contains(id_);
  // If the new leader died and this server was re-elected, it must remove itself.
  if (!removed && !alone && leads && leadership_ && leave_step_ends_ > now.instant)
    return lead(now, effects, [&](Leadership& leadership) {
      leadership.get<PeerSet>().change(now, raft::RemoveServer{id_}, effects);
    });
  if (!removed && !alone && leave_step_ends_ > now.instant) return;
  // If a live leader has not removed this server yet, another peer is dead and the removal would break quorum. Keep
  // waiting.
  if (!removed && !alone && !leads && consensus_->raft()->leader() && leave_gives_up_ > now.instant) {
    if (!std::exchange(leave_waits_, true))
      log(effects, world::LogLevel::warn, "nomad",
          "the leader cannot remove this server yet: waiting up to a minute for a dead server to be removed (`nomad "
          "server force-leave NAME` removes it immediately)");
    leave_step_ends_ = std::min(now.instant + 1s, leave_gives_up_);
    return;
  }
  if (!removed && !alone)
    log(effects, world::LogLevel::warn, "nomad", "failed to leave raft configuration gracefully, timeout");
  leave_ = Leave::done;
  effects.outputs.push_back(Left{});
}

}  // namespace core::server
