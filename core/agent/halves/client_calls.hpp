// Carries the client's calls to a server: this agent's own if it has one, else another over RPC. Each comes back to the
// client as one Replied.
#pragma once

#include "core/agent/halves/client_half.hpp"
#include "core/agent/halves/server_half.hpp"
#include "core/agent/rpc/rpc.hpp"
#include "core/base/queue.hpp"

namespace core::agent {

class ClientCalls {
 public:
  ClientCalls(Calls& calls, ServerHalf& server, ClientHalf& client, Rpc& rpc)
      : calls_(calls), server_(server), client_(client), rpc_(rpc) {}

  bool work(Turn& turn);

 private:
  void ask_own_server(Turn& turn, client::Call& call);
  void ask_other_server(Turn& turn, client::Call& call);

  Calls::Owner calls_;
  ServerHalf& server_;
  ClientHalf& client_;
  Rpc& rpc_;
  base::Queue<client::Replied> answers_;  // of this agent's own API; they wait until the client's calls are taken
};

}  // namespace core::agent
