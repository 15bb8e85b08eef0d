// In a managed cluster, gives this server's gossip the keys that the state names.
//
// The servers learn of a change at slightly different times, so each takes it in three steps: it accepts the new keys,
// then encrypts with the new primary, and then drops the other keys. A server without a leader may be too far behind to
// join gossip, and so to be added to Raft. It asks the other servers for the keys by RPC.
//
// Invariant: keys are sent only from the state, and only to a server that the same state lists as not leaving.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "core/agent/rpc/rpc.hpp"

namespace core::agent {

class GossipKeys {
 public:
  GossipKeys(const Config& config, Calls& calls, ServerHalf& server, const Admissions& admissions, Rpc& rpc)
      : config_(config), calls_(calls), server_(server), admissions_(admissions), rpc_(rpc) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, GossipKeysAsked>;
  void on(Turn& turn, const GossipKeysAsked& asked);
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(step_at_, ask_at_); }

 private:
  enum class Step { use, drop };

  bool follow_state(Turn& turn);
  void ask_servers(Turn& turn);
  void begin_change(Turn& turn, const std::vector<std::string>& encoded);
  void take_step(Turn& turn);
  /// The other servers in the credentials that gossip does not see alive.
  std::vector<trust::TrustedServer> unseen_servers() const;

  const Config& config_;
  Calls::Owner calls_;
  ServerHalf& server_;
  const Admissions& admissions_;
  Rpc& rpc_;
  std::array<std::uint64_t, 2> followed_{};  // the indexes of the state's trust and members
  bool is_leaving_ = false;
  std::vector<std::string> wanted_;          // raw, the primary first
  std::uint64_t wanted_index_ = 0;           // of the state's row that named them
  std::vector<wire::rpc::CallId> requests_;  // of the last round; each round cancels those before it
  Step step_ = Step::use;
  Instant step_at_ = Instant::never();
  Instant ask_at_ = Instant::never();  // set while there is no leader
};

}  // namespace core::agent
