// Gossip's news, and the first bootstrap (server-internals.md §3, §4).
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/server/impl.hpp"

namespace core::server {
namespace {

constexpr Duration ask_peers_interval = 1s;  // doubled each time
constexpr std::uint32_t max_peer_attempts = 6;

}  // namespace

void Server::Impl::gossip_event(Now now, const gossip::Event& event, Effects& effects) {
  Membership::News news;
  membership_->handle(now, event, effects.world, news);
  take_gossip_news(now, std::move(news), effects);
}

void Server::Impl::take_gossip_news(Now now, Membership::News news, Effects& effects) {
  for (const gossip::JoinFinished& join : news.joins) {
    const auto found = joins_.find(join.request);
    if (found == joins_.end()) continue;
    std::string error;
    for (const std::string& one : join.errors) error += (error.empty() ? "" : "; ") + one;
    effects.outputs.push_back(Joined{found->second, static_cast<int>(join.joined), error});
    joins_.erase(found);
  }
  for (gossip::KeysFinished& keys : news.keys) {
    const auto found = key_requests_.find(keys.request);
    if (found == key_requests_.end()) continue;
    effects.outputs.push_back(KeysDone{found->second, std::move(keys.tally), std::move(keys.error)});
    key_requests_.erase(found);
  }
  for (Membership::News::Write& write : news.writes) write_gossip_file(std::move(write), effects);
  if (news.left && leave_ == Leave::leaving_gossip) {
    leave_ = Leave::waiting_for_removal;
    leave_step_ends_ = now.instant + leave_patience;
  }
  for (const std::string& id : news.reaped_ids)
    if (consensus_->raft()->configuration().contains(id)) reaped_.insert(id);
  if (news.members_changed) {
    look_at_levels(effects);
    look_for_strangers(effects);
    try_bootstrap(now, effects);
    if (is_established())
      lead(now, effects, [&](Leadership& leadership) { leadership.get<PeerSet>().reconcile(now, effects); });
    release_held(now, effects);
  }
  continue_leave(now, effects);
}

void Server::Impl::write_gossip_file(Membership::News::Write write, Effects& effects) {
  const world::DiskToken token{2 * ++last_disk_token_};
  gossip_writes_.emplace(token, write.of);
  effects.world.push_back(world::DiskBatch{token, std::move(write.ops)});
}

void Server::Impl::gossip_file_written(Now now, Membership::News::Write::Of of, const std::string& error,
                                       Effects& effects) {
  using Of = Membership::News::Write::Of;
  // A snapshot only helps to find the pool again; without its keyring this server is locked out of it.
  if (!error.empty() && of == Of::snapshot)
    log(effects, world::LogLevel::warn, "nomad", "failed to write the serf snapshot", {{"error", error}});
  else if (!error.empty())
    log(effects, world::LogLevel::error, "nomad", "failed to write the gossip keyring", {{"error", error}});
  if (of == Of::keyring)
    gossip_event(now, gossip::KeyringWritten{error.empty() ? "" : "Error writing keyring file: " + error}, effects);
}

void Server::Impl::try_bootstrap(Now now, Effects& effects) {
  if (bootstrapped_) return;
  if (consensus_->raft()->last_index().value != 0) {
    bootstrapped_ = true;
    return;
  }
  if (config_.bootstrap_expect == 0) return tell_of_waiting(1, effects);
  raft::Configuration configuration;
  for (const auto& [id, server] : membership_->region_servers()) {
    if (!server.alive()) continue;
    if (server.expect != 0 && server.expect != config_.bootstrap_expect) {
      log(effects, world::LogLevel::error, "nomad",
          "peer has a conflicting expect value. All nodes should expect the same number",
          {{"member", server.name}, {"member_expect", std::to_string(server.expect)}});
      candidates_.clear();
      return;
    }
    configuration.servers.push_back({id, server.rpc.text(), raft::Suffrage::voter});
  }
  if (configuration.servers.size() < config_.bootstrap_expect) {
    candidates_.clear();
    return tell_of_waiting(configuration.servers.size(), effects);
  }
  std::vector<std::string> candidates;
  for (const raft::Server& server : configuration.servers) candidates.push_back(server.id);
  if (candidates != candidates_) {
    // An answer of before says nothing: who had no peers may have begun a cluster with others since.
    candidates_ = std::move(candidates);
    peer_attempts_ = 0;
    ++peers_round_;
    asked_for_peers_.clear();
    without_peers_.clear();
  }
  // Somebody may have been bootstrapped already: then we are to be added, not to start a second cluster.
  bool all_answered = true;
  for (const raft::Server& server : configuration.servers) {
    if (server.id == id_ || without_peers_.contains(server.id)) continue;
    all_answered = false;
    if (!asked_for_peers_.insert(server.id).second) continue;
    const wire::rpc::CallId call{++last_call_};
    calls_.emplace(call, AskedPeers{server.id, peers_round_});
    effects.outputs.push_back(Call{call, membership_->find(server.id)->rpc, wire::rpc::RaftPeersWanted{}, Duration{}});
  }
  if (!all_answered) return;
  bootstrapped_ = true;
  log(effects, world::LogLevel::info, "nomad", "found expected number of peers, attempting to bootstrap cluster...",
      {{"peers", std::to_string(configuration.servers.size())}});
  std::vector<Consensus::Output> outputs;
  consensus_->bootstrap(now, std::move(configuration), outputs, effects.world);
  digest(now, std::move(outputs), effects);
}

// Nothing else says why there is no leader.
void Server::Impl::tell_of_waiting(std::size_t servers, Effects& effects) {
  if (std::exchange(waiting_with_, servers) == servers) return;
  if (config_.bootstrap_expect == 0)
    return log(effects, world::LogLevel::info, "nomad",
               "bootstrap_expect is not set: waiting for the leader of an existing cluster to add this server");
  log(effects, world::LogLevel::info, "nomad", "waiting for more servers before a first leader is elected",
      {{"servers", std::to_string(servers)}, {"bootstrap_expect", std::to_string(config_.bootstrap_expect)}});
}

void Server::Impl::peers_answered(Now now, const AskedPeers& asked, const wire::rpc::Body& body, Effects& effects) {
  const std::string& server_id = asked.server_id;
  const bool late = asked.round != peers_round_;
  if (!late) asked_for_peers_.erase(server_id);
  const auto* peers = base::get_if<wire::rpc::RaftPeers>(&body);
  if (peers != nullptr && !peers->server_ids.empty()) {
    bootstrapped_ = true;
    log(effects, world::LogLevel::info, "nomad", "Existing Raft peers reported, disabling bootstrap mode",
        {{"server", server_id}});
    return;
  }
  if (late) return;
  // Who would begin with others than we, or knows too few yet, is asked again, until gossip has told both of us of all:
  // each beginning by itself, the two could come to two clusters, of which neither knows the other's majority. Who
  // begins nothing, whatever it knows, agrees.
  const ServerMember* const member = membership_->find(server_id);
  const bool begins_nothing = peers != nullptr && peers->candidates.empty() && member != nullptr && member->expect == 0;
  const bool agrees = peers != nullptr && (begins_nothing || peers->candidates == candidates_);
  if (agrees) {
    without_peers_.insert(server_id);
    return try_bootstrap(now, effects);
  }
  // That, or it did not answer: ask again, ever more slowly.
  if (ask_peers_again_ != Instant::never()) return;
  peer_attempts_ = std::min(peer_attempts_ + 1, max_peer_attempts);
  ask_peers_again_ = now.instant + ask_peers_interval * (1 << (peer_attempts_ - 1));
}

// Gossip tells of no event when a member only begins to leave.
bool Server::Impl::is_leaving(const ServerMember& member) const {
  const gossip::Member* const told = membership_->gossip().members().find(member.name);
  return told != nullptr && told->status == gossip::MemberStatus::leaving;
}

model::AutopilotConfig Server::Impl::autopilot_config() const {
  const auto stored = consensus_ ? consensus_->state().autopilot() : nullptr;
  return stored != nullptr ? *stored : config_.autopilot;
}

}  // namespace core::server
