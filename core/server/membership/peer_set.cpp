#include "core/server/membership/peer_set.hpp"

#include <algorithm>
#include <utility>

#include "core/base/log_lines.hpp"
#include "core/describe/hash.hpp"
#include "core/server/leader/leader_role.hpp"
#include "core/trust/authority.hpp"

namespace core::server {
namespace {

constexpr Duration reconcile_interval = 60s;
constexpr Duration third_voter_interval = 100ms;  // poll interval while a promotion is imminent
constexpr std::uint32_t level_of_names = 2;       // the first feature level that can store the cluster name

// Every leader must choose the same name, or one that crashed before its name was committed would return as a server
// of another cluster. The IDs are random, and the index differs after a recovery with peers.json.
std::string name_for(const raft::Raft& raft) {
  std::string origin = std::to_string(raft.configuration_index().value);
  for (const raft::Server& server : raft.configuration().servers) origin += ' ' + server.id;
  return base::uuid_of(describe::hash_of(origin), describe::hash_of(origin + '/'));
}

}  // namespace

PeerSet::PeerSet(LeaderRole& leader) : leader_(leader), replica_(leader.replica()), pool_(leader.pool()) {}

void PeerSet::begin(Now now, Effects& effects) {
  begun_at_ = now.instant;
  reconcile_at_ = now.instant + reconcile_interval;
  if (leader_.state().autopilot() == nullptr)
    leader_.propose(now, state::SetAutopilotConfig{leader_.config().autopilot, {}, now.wall}, {}, effects);
  reconcile(now, effects);
  look_at_servers(now, effects);
}

void PeerSet::wake(Now now, Effects& effects) {
  if (reconcile_at_ <= now.instant) {
    reconcile_at_ = now.instant + reconcile_interval;
    reconcile(now, effects);
  }
  if (look_at_servers_ <= now.instant) look_at_servers(now, effects);
}

Instant PeerSet::deadline() const { return std::min(reconcile_at_, look_at_servers_); }

void PeerSet::change(Now now, const raft::ConfigurationChange& change, Effects& effects) {
  if (!changing_) changing_ = replica_.change(now, change, effects);
}

void PeerSet::settled(raft::ProposalId proposal, const std::string& error, Effects& effects) {
  if (changing_ != proposal) return;
  changing_.reset();
  // A replacement that has got its vote raises the quorum until the dead voter is removed, so that must not wait.
  const auto is_failed_voter = [](const ServerHealth& one) { return one.facts.voter && !one.healthy; };
  if (error.empty() && std::ranges::any_of(autopilot_.servers(), is_failed_voter)) look_at_servers_ = {};
  if (!error.empty())
    log(effects, world::LogLevel::warn, "nomad", "failed to change the raft peers", {{"error", error}});
}

void PeerSet::removed_by_hand(Now now, const std::string& id) {
  removed_by_hand_.insert_or_assign(id, now.instant + reconcile_interval);
}

void PeerSet::reconcile(Now now, Effects& effects) {
  if (changing_ || leader_.is_retiring()) return;
  const auto change = next_change(now, effects);
  if (!change) return;
  base::visit(
      [&]<class T>(const T& what) {
        if constexpr (std::same_as<T, raft::NameCluster>)
          log(effects, world::LogLevel::info, "nomad", "naming the cluster", {{"cluster", what.cluster}});
        else if constexpr (requires { what.address; })
          log(effects, world::LogLevel::info, "nomad", "adding raft peer",
              {{"peer_id", what.id}, {"peer_address", what.address}});
        else
          log(effects, world::LogLevel::info, "nomad", "removing server by ID", {{"id", what.id}});
      },
      *change);
  if (const auto* const added = base::get_if<raft::AddNonvoter>(&*change)) {
    autopilot_.forget_server(added->id);  // it may have left since the last look
    look_at_servers_ = std::min(look_at_servers_, now.instant + third_voter_interval);
  }
  this->change(now, *change, effects);
}

std::optional<raft::ConfigurationChange> PeerSet::next_change(Now now, Effects& effects) {
  const raft::Configuration& peers = replica_.peers();
  std::erase_if(at_taken_address_, [&](const std::string& id) {
    const ServerMember* member = pool_->find(id);
    return member == nullptr || !member->alive();
  });
  // Name the cluster before any peer change. If the name is not committed, the next leader then names a cluster with
  // the same servers.
  if (peers.cluster.empty() && leader_.knows(level_of_names)) return raft::NameCluster{name_for(replica_.raft())};
  std::optional<raft::ConfigurationChange> swapped;  // if two live servers swapped addresses, remove one first
  for (const auto& [id, member] : pool_->region_servers()) {
    const raft::Server* const peer = peers.find(id);
    const bool present = peer != nullptr;
    const auto is_dispensable = [&] {
      const auto answers = [&](const raft::Server& other) {
        return &other != peer && peers.is_voter(other.id) &&
               (other.id == replica_.id() || replica_.hears(now, other.id));
      };
      const std::size_t others = peers.voters() - (peers.is_voter(member.id) ? 1 : 0);
      return std::cmp_greater(2 * std::ranges::count_if(peers.servers, answers), others);
    };
    if (trust::is_excluded(leader_.state(), member.name)) {
      // The server may still be needed, if another has failed since it was told to leave.
      if (present && id != replica_.id() && is_dispensable()) return raft::RemoveServer{id};
      continue;
    }
    // This server's own address is checked too, because a lone server whose address changed has no peer to correct it.
    const bool stranger = leader_.cluster().is_stranger(member);
    const bool wrong = present ? peer->address != member.rpc.text() : id != replica_.id();
    const auto removed = removed_by_hand_.find(id);
    const bool stays_out = !present && removed != removed_by_hand_.end() && now.instant < removed->second;
    const bool leaving = pool_.is_leaving(member);
    if (member.alive() && !leaving && wrong && !stays_out && !stranger) {
      // A new ID at a known address means that the server lost its disk. Remove the old ID first.
      const auto stale = std::find_if(peers.servers.begin(), peers.servers.end(),
                                      [&](const auto& p) { return p.address == member.rpc.text() && p.id != id; });
      if (stale != peers.servers.end() && is_taken(stale->id, member, effects)) {
        if (stale->id != replica_.id() && pool_->find(stale->id)->rpc != member.rpc)
          swapped = raft::RemoveServer{stale->id};
        continue;
      }
      if (stale != peers.servers.end()) return raft::RemoveServer{stale->id};
      if (peers.is_voter(id)) return raft::AddVoter{id, member.rpc.text()};
      // A new server is a non-voter until autopilot has seen it healthy for long enough.
      return raft::AddNonvoter{id, member.rpc.text()};
    }
    // Raft would refuse to remove it, and the attempts would keep autopilot from removing the dead voter first.
    if (member.gone() && peers.is_voter(id) && replica_.hears(now, id) && !is_dispensable()) continue;
    // A force-left server that does not respond is dead, so remove it without waiting.
    if ((member.gone() || stranger || (leaving && !replica_.hears(now, id))) && present && id != replica_.id())
      return raft::RemoveServer{id};
  }
  // Gossip also forgets a member that has been failed for three days, which no operator has asked for.
  const bool can_spare_voter = peers.voters() > std::min(min_voters(leader_.autopilot_config()), default_min_quorum);
  if (const auto reaped = pool_.next_reaped(can_spare_voter)) return raft::RemoveServer{*reaped};
  return swapped;
}

// Whether the peer `by_id`, which Raft lists at the address of `member`, is still alive. If both advertise that
// address, a configuration was copied and an error is logged. Otherwise the peer has moved. A server that lost its disk
// does not count, because it is alive only under its new ID.
bool PeerSet::is_taken(const std::string& by_id, const ServerMember& member, Effects& effects) {
  const ServerMember* const by = pool_->find(by_id);
  if (by == nullptr || !by->alive()) return false;
  if (by->rpc == member.rpc && at_taken_address_.insert(member.id).second) {
    leader_.count("nomad.member.duplicate_address", 1);
    log(effects, world::LogLevel::error, "nomad",
        "two servers advertise the same RPC address because a configuration was copied. Keeping the server that joined "
        "first; give the other a unique advertise.rpc",
        {{"address", member.rpc.text()}, {"stays", by->name}, {"ignored", member.name}});
  }
  return true;
}

// Builds autopilot's view of the region's servers from gossip and their latest Raft responses.
Autopilot::Sight PeerSet::sight_of_servers(Now now) const {
  const raft::Raft& raft = replica_.raft();
  Autopilot::Sight sight;
  // The heartbeat interval is a tenth of the timeout, which with a large raft_multiplier would exceed the last-contact
  // threshold. So the threshold is at least two intervals.
  sight.least_contact = raft.config().heartbeat_timeout / 5;
  sight.answer_patience = raft.config().election_timeout;
  sight.has_leaving_voter = leader_is_leaving_;
  for (const raft::Server& peer : raft.configuration().servers) {
    ServerFacts facts{.id = peer.id, .name = {}, .address = peer.address, .version = {}};
    facts.voter = peer.suffrage == raft::Suffrage::voter;
    if (const ServerMember* member = pool_->find(peer.id)) {
      facts.name = member->name;
      facts.version = member->build;
      facts.serf = member->status;
      if (facts.voter && (member->gone() || pool_.is_leaving(*member)) && replica_.hears(now, peer.id))
        sight.has_leaving_voter = true;
    }
    if (peer.id == replica_.id()) {
      facts.leader = true;
      facts.serf = gossip::MemberStatus::alive;
      facts.last_index = raft.last_index().value;
      facts.last_term = raft.log().last_term().value;
    }
    for (const raft::Progress& progress : raft.progress()) {
      if (progress.id != peer.id) continue;
      facts.last_contact = now.instant - progress.heard;
      facts.last_index = progress.match().value;
      facts.last_term = raft.log().term_at(progress.match()).value_or(raft::Term{}).value;
    }
    sight.servers.push_back(std::move(facts));
  }
  return sight;
}

void PeerSet::look_at_servers(Now now, Effects& effects) {
  const model::AutopilotConfig config = leader_.autopilot_config();
  Autopilot::Sight sight = sight_of_servers(now);
  // A new leader has no data on its peers until they answer its first heartbeat.
  const bool unheard = std::ranges::any_of(sight.servers, [](const ServerFacts& one) { return one.last_index == 0; });
  const bool soon = unheard && now.instant < begun_at_ + autopilot_interval;
  look_at_servers_ = now.instant + (soon ? replica_.raft().config().heartbeat_timeout / 10 : autopilot_interval);
  autopilot_.look(now, config, std::move(sight));
  if (autopilot_.lacks_third_voter()) look_at_servers_ = std::min(look_at_servers_, now.instant + third_voter_interval);
  reconcile(now, effects);
  if (changing_ || leader_.is_retiring()) return;
  const auto change = autopilot_.next_change(now.instant, config);
  if (!change) return;
  const auto* promoted = base::get_if<raft::AddVoter>(&*change);
  const std::string& id = promoted != nullptr ? promoted->id : base::get<raft::RemoveServer>(*change).id;
  const raft::Server* peer = replica_.peers().find(id);
  log(effects, world::LogLevel::info, "nomad.autopilot",
      promoted != nullptr ? log_line::server_promoted : log_line::dead_server_removed,
      {{"id", id}, {"address", peer != nullptr ? peer->address : ""}});
  this->change(now, *change, effects);
}

}  // namespace core::server
