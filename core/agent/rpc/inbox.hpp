// Dispatches incoming RPC messages one at a time. Replies go to the pending calls, API requests to the router, token
// lookups to Identities, and all other messages to the server. When a connection is lost, its requests are cancelled.
#pragma once

#include <vector>

#include "core/agent/halves/server_half.hpp"
#include "core/agent/requests/identities.hpp"
#include "core/agent/rpc/node_paths.hpp"
#include "core/agent/rpc/rpc.hpp"
#include "core/agent/telemetry/log_rate_limit.hpp"

namespace core::agent {

class Inbox {
 public:
  Inbox(const Config& config, ServerHalf& server, Rpc& rpc, NodePaths& node_paths, Identities& identities)
      : config_(config), server_(server), rpc_(rpc), node_paths_(node_paths), identities_(identities) {}

  using Hooks = parts::Hooks<parts::Work, parts::Metrics>;
  bool work(Turn& turn);
  void add_metrics(Now now, std::vector<base::Metric>& out) const;
  /// The connections on which Raft messages arrive.
  const std::vector<world::StreamId>& raft_connections() const { return raft_connections_; }

 private:
  void take(Turn& turn, Transport::Asked& asked);
  void take(Turn& turn, Transport::Answered& answered);
  void take(Turn& turn, Transport::Identified& identified);
  void take(Turn& turn, Transport::Replaced& replaced);
  void take(Turn& turn, Transport::Lost& lost);
  void take_request(Turn& turn, const Caller& caller, wire::rpc::ApiForward& forwarded);
  bool refuse_other_region(Turn& turn, const Transport::Asked& asked);

  const Config& config_;
  ServerHalf& server_;
  Rpc& rpc_;
  NodePaths& node_paths_;
  Identities& identities_;
  LogRateLimit wrong_region_;
  std::vector<world::StreamId> raft_connections_;
};

}  // namespace core::agent
