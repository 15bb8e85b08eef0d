// In a managed cluster, a server tests the RPC port and both gossip ports of each other server, and reports those that
// are closed to it. Raft and gossip work around one closed port, until the day on which they need it.
//
// A port counts as closed only while another port of the same machine answers. A machine that is down is another
// problem.
#pragma once

#include <array>
#include <map>
#include <string>

#include "core/agent/rpc/rpc.hpp"

namespace core::agent {

class PortChecks {
 public:
  PortChecks(const Config& config, ServerHalf& server, const Admissions& admissions, Rpc& rpc)
      : config_(config), server_(server), admissions_(admissions), rpc_(rpc) {}

  using Hooks = parts::Hooks<parts::Timer, Started>;
  void on(Turn& turn, const Started& /*started*/);
  void wake(Turn& turn);
  Instant deadline() const { return wake_at_; }

 private:
  struct Tested {
    Address rpc;
    Address serf;
    wire::rpc::CallId call{};
    bool has_answered_call = false;
    std::array<int, 3> misses{};  // rounds in a row: of RPC, and of gossip over TCP and UDP
  };

  void begin_round(Turn& turn);
  void end_round(Turn& turn);

  const Config& config_;
  ServerHalf& server_;
  const Admissions& admissions_;
  Rpc& rpc_;
  std::map<std::string, Tested> servers_;  // by name
  bool is_in_round_ = false;
  Instant wake_at_ = Instant::never();
};

}  // namespace core::agent
