// Sends the client's calls to the local server, or over RPC if there is none. The client gets one Replied event per
// call.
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

  using Hooks = parts::Hooks<parts::Work>;
  bool work(Turn& turn);

 private:
  void ask_own_server(Turn& turn, client::Call& call);
  void ask_other_server(Turn& turn, client::Call& call);

  Calls::Owner calls_;
  ServerHalf& server_;
  ClientHalf& client_;
  Rpc& rpc_;
  base::Queue<client::Replied> answers_;  // local API responses, queued until the client's calls are drained
};

}  // namespace core::agent
