// Sends the client's calls to the servers that it has chosen, with the node's credential. A server in the same agent is
// called like any other. The client gets one Replied event per call.
#pragma once

#include <map>
#include <set>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/halves/server_half.hpp"
#include "core/agent/rpc/rpc.hpp"
#include "core/base/queue.hpp"

namespace core::agent {

class ClientCalls {
 public:
  ClientCalls(Calls&, ServerHalf&, ClientHalf& client, Rpc& rpc) : client_(client), rpc_(rpc) {}

  using Hooks = parts::Hooks<parts::Work>;
  bool work(Turn& turn);

 private:
  struct Read {
    wire::rpc::CallId call;  // the client's
    Address server;
  };

  void ping_former_servers(Turn& turn, const Address& current);
  void note_answer(Turn& turn, const Address& server, const wire::rpc::Body& answer);
  void abandon_reads(Turn& turn, const Address& server, const char* reason);

  ClientHalf& client_;
  Rpc& rpc_;
  std::map<wire::rpc::CallId, Read> reads_;  // pending API reads and allocation lists
  std::set<Address> failing_;                // servers that have failed a call since the last successful heartbeat
};

}  // namespace core::agent
