// Chooses where to forward a request within the region, and handles failures. A server waits for a new leader. A
// client, or an agent searching for a node, tries the next server. A write that may have arrived is never resent.
#pragma once

#include <cstddef>

#include "core/agent/requests/forwarder.hpp"
#include "core/agent/requests/held.hpp"
#include "core/agent/rpc/known_servers.hpp"
#include "core/agent/rpc/node_paths.hpp"

namespace core::agent {

class NextHop {
 public:
  NextHop(const ServerHalf& server, const Rpc& rpc, const KnownServers& known_servers, NodePaths& node_paths,
          Replies& replies, Held& held, Forwarder& forwarder)
      : server_(server),
        rpc_(rpc),
        known_servers_(known_servers),
        node_paths_(node_paths),
        replies_(replies),
        held_(held),
        forwarder_(forwarder) {}

  /// Forwards the request, trying `server` first.
  void to_server(Turn& turn, ApiRequest request, const Address& server);

  using Hooks = parts::Hooks<Routed<api::ToLeader>, Routed<api::ToNode>, Routed<api::ToServer>>;
  void on(Turn& turn, const Routed<api::ToLeader>& routed);
  void on(Turn& turn, const Routed<api::ToNode>& routed);
  void on(Turn& turn, const Routed<api::ToServer>& routed);

 private:
  /// `next` is the index in KnownServers of the server to try if this request fails.
  void send(Turn& turn, ApiRequest request, const Forwarder::Target& target, std::size_t next);
  void failed(Turn& turn, ApiRequest& request, const wire::rpc::Failure& failure, std::size_t next);

  const ServerHalf& server_;
  const Rpc& rpc_;
  const KnownServers& known_servers_;
  NodePaths& node_paths_;
  Replies& replies_;
  Held& held_;
  Forwarder& forwarder_;
};

}  // namespace core::agent
