#include "core/server/membership/bootstrap.hpp"
#include "core/base/backoff.hpp"

#include <algorithm>
#include <utility>

namespace core::server {
namespace {

constexpr Duration ask_peers_interval = 1s;  // doubled each time
constexpr std::uint32_t max_peer_attempts = 6;

}  // namespace

wire::rpc::RaftPeers Bootstrap::answer() const {
  wire::rpc::RaftPeers peers;
  for (const raft::Server& server : replica_.peers().servers) peers.server_ids.push_back(server.id);
  peers.candidates = candidates_;
  return peers;
}

void Bootstrap::wake(Turn& turn) {
  if (ask_peers_again_ > turn.now.instant) return;
  ask_peers_again_ = Instant::never();
  try_bootstrap(turn);
}

void Bootstrap::try_bootstrap(Turn& turn) {
  if (bootstrapped_) return;
  if (replica_.raft().last_index().value != 0) {
    bootstrapped_ = true;
    return;
  }
  if (config_.bootstrap_expect == 0) return log_waiting(turn, 1);
  raft::Configuration configuration;
  for (const auto& [id, server] : pool_->region_servers()) {
    if (!server.alive()) continue;
    if (server.expect != 0 && server.expect != config_.bootstrap_expect) {
      turn.log(world::LogLevel::error, "nomad",
               "peer has a conflicting expect value. All nodes should expect the same number",
               {{"member", server.name}, {"member_expect", std::to_string(server.expect)}});
      candidates_.clear();
      return;
    }
    configuration.servers.push_back({id, server.rpc.text(), raft::Suffrage::voter});
  }
  if (configuration.servers.size() < config_.bootstrap_expect) {
    candidates_.clear();
    return log_waiting(turn, configuration.servers.size());
  }
  std::vector<std::string> candidates;
  for (const raft::Server& server : configuration.servers) candidates.push_back(server.id);
  if (candidates != candidates_) {
    // Earlier answers no longer count: a server without peers may have formed a cluster with others since.
    candidates_ = std::move(candidates);
    peer_attempts_ = 0;
    ++peers_round_;
    asked_for_peers_.clear();
    without_peers_.clear();
  }
  // If a candidate already has a cluster, this server must join it instead of starting a second one.
  bool all_answered = true;
  for (const raft::Server& server : configuration.servers) {
    if (server.id == replica_.id() || without_peers_.contains(server.id)) continue;
    all_answered = false;
    if (!asked_for_peers_.insert(server.id).second) continue;
    const auto answered = [this, id = server.id, round = peers_round_](Turn& later, const Answered& reply) {
      peers_answered(later, id, round != peers_round_, reply.body);
    };
    const wire::rpc::CallId call{open_call<Answered>(calls_, answered)};
    turn.output(Call{call, pool_->find(server.id)->rpc, wire::rpc::RaftPeersWanted{}, Duration{}});
  }
  if (!all_answered) return;
  bootstrapped_ = true;
  turn.log(world::LogLevel::info, "nomad", "found expected number of peers, attempting to bootstrap cluster...",
           {{"peers", std::to_string(configuration.servers.size())}});
  replica_.run(turn, &Consensus::bootstrap, std::move(configuration));
}

// No other log line explains why there is no leader.
void Bootstrap::log_waiting(Turn& turn, std::size_t servers) {
  if (std::exchange(waiting_with_, servers) == servers) return;
  if (config_.bootstrap_expect == 0)
    return turn.log(world::LogLevel::info, "nomad",
                    "bootstrap_expect is not set: waiting for the leader of an existing cluster to add this server");
  turn.log(world::LogLevel::info, "nomad", "waiting for more servers before a first leader is elected",
           {{"servers", std::to_string(servers)}, {"bootstrap_expect", std::to_string(config_.bootstrap_expect)}});
}

void Bootstrap::peers_answered(Turn& turn, const std::string& server_id, bool late, const wire::rpc::Body& body) {
  if (!late) asked_for_peers_.erase(server_id);
  const auto* peers = base::get_if<wire::rpc::RaftPeers>(&body);
  if (peers != nullptr && !peers->server_ids.empty()) {
    bootstrapped_ = true;
    turn.log(world::LogLevel::info, "nomad", "Existing Raft peers reported, disabling bootstrap mode",
             {{"server", server_id}});
    return;
  }
  if (late) return;
  // A server with other candidates, or too few, is asked again until gossip has converged. Otherwise the two could form
  // clusters whose majorities do not overlap. A server that never bootstraps always agrees.
  const ServerMember* const member = pool_->find(server_id);
  const bool begins_nothing = peers != nullptr && peers->candidates.empty() && member != nullptr && member->expect == 0;
  const bool agrees = peers != nullptr && (begins_nothing || peers->candidates == candidates_);
  if (agrees) {
    without_peers_.insert(server_id);
    return try_bootstrap(turn);
  }
  // The server disagreed or did not answer, so retry with backoff.
  if (ask_peers_again_ != Instant::never()) return;
  peer_attempts_ = std::min(peer_attempts_ + 1, max_peer_attempts);
  ask_peers_again_ = turn.now.instant + base::Backoff{ask_peers_interval}.after(peer_attempts_ - 1);
}

}  // namespace core::server
