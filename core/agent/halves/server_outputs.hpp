// The parts that dispatch the server's outputs: calls, responses, changed rows and leader changes.
#pragma once

#include <optional>
#include <vector>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/halves/server_half.hpp"
#include "core/agent/rpc/rpc.hpp"

namespace core::agent {

/// Dispatches the server's outputs one at a time, in order.
class ServerOutputs {
 public:
  ServerOutputs(Calls& calls, ServerHalf& server, ClientHalf&, Rpc& rpc)
      : table_(calls), calls_(calls), server_(server), rpc_(rpc) {}

  using Hooks = parts::Hooks<parts::Work>;
  bool work(Turn& turn);

 private:
  void take(Turn& turn, server::Call& call);
  void take(Turn& turn, server::RegionCall& call);
  void take(Turn& turn, server::Tell& tell);
  void take(Turn& turn, server::Reply& reply);
  static void take(Turn& turn, server::Broken& broken);
  static void take(Turn& turn, server::Left& left);

  Calls& table_;
  Calls::Owner calls_;
  ServerHalf& server_;
  Rpc& rpc_;
  std::vector<server::Answered> answers_;  // responses to RegionCalls, queued until the outputs are drained
};

/// Sends the RowsChanged notification. It runs after the other queues are drained, so that a batch of commands wakes a
/// blocking query only once.
class ChangedRows {
 public:
  explicit ChangedRows(ServerHalf& server) : server_(server) {}
  using Hooks = parts::Hooks<parts::Work>;
  bool work(Turn& turn);

 private:
  ServerHalf& server_;
};

/// Sends the LeaderChanged notification after all queues are drained.
class LeaderWatch {
 public:
  explicit LeaderWatch(const ServerHalf& server) : server_(server) {}
  using Hooks = parts::Hooks<parts::Settle>;
  bool settle(Turn& turn);

 private:
  const ServerHalf& server_;
  std::optional<raft::ServerId> known_;
};

}  // namespace core::agent
