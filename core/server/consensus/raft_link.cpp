#include "core/server/consensus/raft_link.hpp"

#include <algorithm>
#include <utility>

#include "core/trust/authority.hpp"

namespace core::server {

bool RaftLink::Dropped::add(Instant now) {
  constexpr Duration log_interval = 10s;
  ++count;
  if (now < log_again_at) return false;
  log_again_at = now + log_interval;
  return true;
}

void RaftLink::send(Turn& turn, Consensus::Send& send) {
  if (is_beyond(turn, send.to, send.message)) return;
  const CommitMark mark = replica_->mark_for(send.message);
  if (const auto to = pool_.address_of(send.to))
    turn.output(Tell{*to, wire::rpc::RaftCarried{replica_.id(), std::move(send.to), std::move(send.message),
                                                 replica_.cluster(), mark.term.value, mark.index.value}});
}

// Whether `to` runs the first release and the message needs a higher feature level. Such a message is not sent, because
// that release closes the connection when it cannot decode a message.
bool RaftLink::is_beyond(Turn& turn, const raft::ServerId& to, const raft::Message& message) {
  const ServerMember* const member = pool_->find(to);
  if (member == nullptr || member->level > 1 || known_level(config_.level) == 1) return false;
  std::uint32_t needed = 1;
  if (const auto* append = base::get_if<raft::AppendEntries>(&message)) {
    for (const raft::Entry& entry : append->entries) needed = std::max(needed, level_of(entry));
  } else if (base::holds_alternative<raft::InstallSnapshot>(message)) {
    needed = std::max(needed, replica_->state().level().level);
  }
  if (needed == 1) return false;
  if (leader_.leadership() && leader_.leadership()->left_behind.insert(to).second)
    turn.log(world::LogLevel::error, "nomad",
             "cannot replicate to a server whose release is too old to read the log. Upgrade it",
             {{"server", member->name},
              {"version", member->build},
              {"level", std::to_string(member->level)},
              {"needed", std::to_string(needed)}});
  return true;
}

void RaftLink::on(Turn& turn, const RaftReceived& received) {
  const wire::rpc::RaftCarried& carried = received.carried;
  if (carried.to != replica_.id()) {
    if (misdirected_.add(turn.now.instant))
      turn.log(world::LogLevel::error, "nomad.raft",
               "ignoring a Raft message for another server: the sender has this address recorded under a different "
               "server ID",
               {{"from", carried.from}, {"to", carried.to}, {"self", replica_.id()}});
  } else if (!cluster_.is_of_own_cluster(carried)) {
    if (of_other_cluster_.add(turn.now.instant))
      turn.log(world::LogLevel::error, "nomad.raft", "ignoring a Raft message from a server of another cluster",
               {{"from", carried.from}, {"its_cluster", carried.cluster}, {"cluster", replica_.cluster()}});
  } else {
    replica_->peer_holds(carried.from, {{carried.committed_term}, {carried.committed_index}});
    if (may_deliver(turn, carried)) replica_.run(turn, &Consensus::deliver, carried.from, carried.message);
  }
}

// Only a managed cluster's servers take a new address without an operator.
bool RaftLink::may_deliver(Turn& turn, const wire::rpc::RaftCarried& carried) {
  if (replica_->has_caught_up() || trust::trust_of(replica_->state()) == nullptr) return true;
  const raft::Server* const own = replica_.peers().find(replica_.id());
  if (own == nullptr || own->address == config_.rpc_advertise.text()) return true;
  const raft::Raft& raft = replica_.raft();
  if (moved_voter_.admits(replica_.peers(), replica_.id(), {raft.log().last_term(), raft.last_index()}, carried.from,
                          carried.message))
    return true;
  if (!std::exchange(has_withheld_votes_, true))
    turn.log(world::LogLevel::warn, "nomad.raft",
             "withholding votes: this server has moved, and votes once a leader or every other voter has checked its "
             "log. If a voter is gone for good, run `nomad cluster recover` on the server with the newest state",
             {{"from", own->address}, {"to", config_.rpc_advertise.text()}});
  return false;
}

void RaftLink::on(Turn& turn, const PeerLost& lost) {
  if (const ServerMember* member = pool_->find_by_rpc(lost.address))
    replica_.run(turn, &Consensus::peer_unreachable, member->id);
}

void RaftLink::on(Turn&, const MembersChanged&) {
  std::map<std::string, std::string> names;
  for (const auto& [id, member] : pool_->region_servers()) names[id] = names[member.rpc.text()] = member.name;
  replica_->notes().set_names(std::move(names));
}

void RaftLink::add_metrics(std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::counter_of("nomad.raft.misdirected", misdirected_.count));
  out.push_back(base::Metric::counter_of("nomad.raft.other_cluster", of_other_cluster_.count));
}

}  // namespace core::server
