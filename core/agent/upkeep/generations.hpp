// Keeps a managed cluster from having two leaders after a recovery (core/trust/README.md).
//
// A server halts as soon as its machine knows of a generation that is newer than its state's, or a rival. It marks its
// folder, and the agent exits, to start again without the server. Generations meet in RPC handshakes, so a server dials
// all others when it starts, and for a month those that its generation has left behind.
#pragma once

#include "core/agent/rpc/rpc.hpp"

namespace core::agent {

class Generations {
 public:
  Generations(const Config& config, Calls& calls, ServerHalf& server, Admissions& admissions, Rpc& rpc)
      : config_(config), calls_(calls), server_(server), admissions_(admissions), rpc_(rpc) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, Started>;
  void on(Turn& turn, const Started& /*started*/);
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return dial_at_; }

 private:
  void halt(Turn& turn, const Admissions::Meeting& meeting);
  void dial(Turn& turn, const std::string& server);

  const Config& config_;
  Calls::Owner calls_;
  ServerHalf& server_;
  Admissions& admissions_;
  Rpc& rpc_;
  std::uint64_t trust_index_ = 0;
  state::Ref<model::ClusterTrust> trust_;  // as of that index; null while the server has no state
  Instant dial_at_ = Instant::never();
};

}  // namespace core::agent
