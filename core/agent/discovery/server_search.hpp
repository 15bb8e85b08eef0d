// Finds the servers of a managed cluster again after they have moved.
//
// At its start and while it has no leader, a server joins the addresses in the current credentials. A client that has
// lost all its servers tries those too, and the address in the leader's last hint (core/trust/server_hint.hpp). A
// client that has a server only notes a hint, so nobody can lead it away.
#pragma once

#include "core/agent/discovery/joiner.hpp"
#include "core/agent/rpc/rpc.hpp"

namespace core::agent {

class ServerSearch {
 public:
  ServerSearch(ServerHalf& server, ClientHalf& client, Admissions& admissions, Replies& replies, Joiner& joiner,
               Rpc& rpc)
      : server_(server), client_(client), admissions_(admissions), replies_(replies), joiner_(joiner), rpc_(rpc) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, Started, NoServerAnswers, Routed<api::TakeServerHint>>;
  void on(Turn& turn, const Started&) { join_servers(turn); }
  void on(Turn& turn, const NoServerAnswers&);
  void on(Turn& turn, const Routed<api::TakeServerHint>& routed);
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return join_at_; }

 private:
  void join_servers(Turn& turn);
  void add_servers(Turn& turn);

  ServerHalf& server_;
  ClientHalf& client_;
  Admissions& admissions_;
  Replies& replies_;
  Joiner& joiner_;
  Rpc& rpc_;
  Instant join_at_ = Instant::never();
  bool is_joining_ = false;
  Instant warn_at_{};
  std::optional<Instant> lost_at_;  // when all servers last failed the client
  std::optional<Address> hinted_;   // until the client has been given it
  Instant next_hint_at_{};
};

}  // namespace core::agent
