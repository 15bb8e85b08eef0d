// Creates the first Raft configuration once `bootstrap_expect` servers are alive, none of them has peers, and all of
// them would use the same set of servers.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "core/server/membership/gossip_pool.hpp"

namespace core::server {

class Bootstrap {
 public:
  Bootstrap(const Config& config, Calls& calls, Replica& replica, const GossipPool& pool)
      : config_(config), calls_(calls), replica_(replica), pool_(pool) {}

  /// The answer to another server's RaftPeersWanted.
  wire::rpc::RaftPeers answer() const;

  using Hooks = parts::Hooks<parts::Timer, Started, MembersChanged>;
  void on(Turn& turn, const Started&) { try_bootstrap(turn); }
  void on(Turn& turn, const MembersChanged&) { try_bootstrap(turn); }
  void wake(Turn& turn);
  Instant deadline() const { return ask_peers_again_; }

 private:
  void try_bootstrap(Turn& turn);
  void log_waiting(Turn& turn, std::size_t servers);
  void peers_answered(Turn& turn, const std::string& server_id, bool late, const wire::rpc::Body& body);

  const Config& config_;
  Calls::Owner calls_;
  Replica& replica_;
  const GossipPool& pool_;
  bool bootstrapped_ = false;
  std::vector<std::string> candidates_;    // IDs of the servers that would form the cluster
  std::uint64_t peers_round_ = 0;          // a new round starts when the candidates change
  std::set<std::string> asked_for_peers_;  // candidates whose answer is pending
  std::set<std::string> without_peers_;    // candidates that have agreed in this round
  Instant ask_peers_again_ = Instant::never();
  std::uint32_t peer_attempts_ = 0;
  std::size_t waiting_with_ = 0;  // the number of servers that log_waiting() last reported
};

}  // namespace core::server
