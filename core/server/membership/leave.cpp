#include "core/server/membership/leave.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/trust/authority.hpp"

namespace core::server {
namespace {

std::string wait_for_removal(const state::State& state) {
  return fmt::format("waiting up to a minute for a dead server to be removed (`nomad {} NAME` removes it immediately)",
                     trust::trust_of(state) != nullptr ? "cluster leave" : "server force-leave");
}

}  // namespace

void Leave::on(Turn& turn, const LeaveRequested&) {
  if (step_ != Step::none) return;
  turn.log(world::LogLevel::info, "nomad", "server starting leave");
  gives_up_at_ = turn.now.instant + quorum_timeout;
  enter(Step::waiting_for_quorum, gives_up_at_);
  if (!others_can_decide(turn.now))
    turn.log(world::LogLevel::warn, "nomad", "leaving now would break quorum: " + wait_for_removal(replica_->state()),
             {{"silent", silent_voters(turn.now)}});
  advance(turn);
}

void Leave::on(Turn& turn, const GossipRan& ran) {
  if (ran.has_left && step_ == Step::leaving_gossip) enter(Step::waiting_for_removal, turn.now.instant + step_timeout);
  advance(turn);
}

void Leave::enter(Step step, Instant ends) {
  step_ = step;
  step_ends_ = ends;
}

// Whether the responsive peers form a quorum without this server. Only the leader can determine this, so other servers
// return true.
bool Leave::others_can_decide(Now now) const {
  const raft::Configuration& peers = replica_.peers();
  if (!replica_->is_leader() || !peers.is_voter(replica_.id()) || peers.voters() == 1) return true;
  const auto answering = std::ranges::count_if(
      peers.servers, [&](const raft::Server& peer) { return peers.is_voter(peer.id) && replica_.hears(now, peer.id); });
  return static_cast<std::size_t>(answering) >= (peers.voters() - 1) / 2 + 1;
}

std::string Leave::silent_voters(Now now) const {
  std::string out;
  for (const raft::Server& peer : replica_.peers().servers) {
    if (peer.id == replica_.id() || peer.suffrage != raft::Suffrage::voter || replica_.hears(now, peer.id)) continue;
    const ServerMember* const member = pool_->find(peer.id);
    out += (out.empty() ? "" : ", ") + (member != nullptr ? member->name : peer.address);
  }
  return out;
}

// Leadership is transferred first, so that the new leader removes this server like any other member that left. Each
// step has a timeout, so leaving finishes even if the peers are unreachable.
void Leave::advance(Turn& turn) {
  if (step_ == Step::none || step_ == Step::done) return;
  if (step_ == Step::waiting_for_quorum) {
    if (!others_can_decide(turn.now) && turn.now.instant < step_ends_) {
      if (leader_.leadership()) leader_.lead(turn).get<PeerSet>().leader_wants_to_leave();
      return;
    }
    enter(Step::handing_over, turn.now.instant + step_timeout);
    leader_.retire();
    if (replica_->is_leader() && replica_.peers().voters() > 1) replica_.run(turn, &Consensus::transfer, std::nullopt);
  }
  const bool step_over = step_ends_ <= turn.now.instant;
  const raft::Configuration& peers = replica_.peers();
  const bool alone = peers.servers.empty() || (peers.servers.size() == 1 && peers.contains(replica_.id()));
  if (step_ == Step::handing_over && (alone || !replica_->is_leader() || step_over)) {
    enter(Step::leaving_gossip, turn.now.instant + 2 * step_timeout);
    return pool_.leave(turn);
  }
  if (step_ == Step::leaving_gossip && step_over) enter(Step::waiting_for_removal, turn.now.instant + step_timeout);
  if (step_ != Step::waiting_for_removal) return;
  // A leader that removes itself must stay until the change is committed, because no other server would complete it.
  const bool leads = replica_->is_leader();
  const bool awaits_removal =
      !alone && (leads ? replica_.raft().committed_configuration() : peers).contains(replica_.id());
  // If the new leader died and this server was re-elected, it must remove itself.
  if (awaits_removal && leads && leader_.leadership() && step_ends_ > turn.now.instant)
    return leader_.lead(turn).get<PeerSet>().change(turn.now, raft::RemoveServer{replica_.id()}, turn.effects);
  if (awaits_removal && step_ends_ > turn.now.instant) return;
  // If a live leader has not removed this server yet, another peer is dead and the removal would break quorum. Keep
  // waiting.
  if (awaits_removal && !leads && replica_.raft().leader() && gives_up_at_ > turn.now.instant) {
    if (!std::exchange(has_logged_wait_, true))
      turn.log(world::LogLevel::warn, "nomad",
               "the leader cannot remove this server yet: " + wait_for_removal(replica_->state()));
    step_ends_ = std::min(turn.now.instant + 1s, gives_up_at_);
    return;
  }
  if (awaits_removal)
    turn.log(world::LogLevel::warn, "nomad", "failed to leave raft configuration gracefully, timeout");
  enter(Step::done, Instant::never());
  turn.output(Left{});
}

}  // namespace core::server
