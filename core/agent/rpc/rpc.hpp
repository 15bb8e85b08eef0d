// Wraps Transport, the agent's RPC connections, and registers each outgoing call in the agent's table of pending calls.
//
// A call's continuation receives the reply or a Failure, always after call() has returned. Transport tracks the
// deadlines, because they count only time without progress on the connection. Incoming messages are queued for
// Inbox.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/agent/agent.hpp"
#include "core/agent/rpc/admissions.hpp"
#include "core/agent/rpc/transport.hpp"
#include "core/agent/turn.hpp"
#include "core/base/queue.hpp"

namespace core::agent {

inline constexpr std::uint16_t default_http_port = 4646;
inline constexpr std::uint16_t default_rpc_port = 4647;
inline constexpr std::uint16_t default_serf_port = 4648;

using RpcAnswer = Transport::Answered;

class Rpc {
 public:
  struct Question {
    std::string_view what;  // shown as "waiting for WHAT at ADDRESS"
    wire::rpc::Body body;
    Duration wait{};        // how long the peer may hold the call before replying
    bool in_parts = false;  // deliver all parts of a streamed reply, not only the first
  };
  using Then = std::function<void(Turn&, RpcAnswer&)>;

  Rpc(const Config& config, Calls& calls, Admissions* admissions = nullptr);
  Rpc(const Config& config, Calls& calls, Admissions& admissions) : Rpc(config, calls, &admissions) {}

  wire::rpc::CallId call(Turn& turn, const Address& to, Question question, Then then);
  /// Calls the peer over an inbound connection, which must be open.
  wire::rpc::CallId call_back(Turn& turn, ConnectionId connection, Question question, Then then);
  /// Sends an additional message on a streaming call.
  void add(Turn& turn, wire::rpc::CallId call, const std::string& message);
  /// Cancels the call and notifies the peer. The continuation is not called again.
  void cancel(Turn& turn, wire::rpc::CallId call);
  /// Sends a message that has no reply. It may be lost.
  void tell(Turn& turn, const Address& to, wire::rpc::Body&& body);
  /// Does nothing if the connection is gone.
  void reply(Turn& turn, ConnectionId connection, wire::rpc::CallId call, wire::rpc::Body body, bool more = false);
  /// Opens a connection to `to` if there is none, so that the peer can call this agent.
  void open(Turn& turn, const Address& to) { at(turn).open(to, next_stream_, turn.out); }
  void expect_region(const Address& to, const std::string& region) { transport_.expect_region(to, region); }
  const Transport& connections() const { return transport_; }

  /// Queues the messages between this agent and its own server.
  void deliver_own() {
    if (transport_.has_own_messages()) transport_.deliver_own(outputs_.back_end());
  }
  bool has_output() const { return !outputs_.empty(); }
  Transport::Output take_output();
  /// Passes a dequeued reply to its call's continuation.
  void deliver(Turn& turn, RpcAnswer&& answer);

  using Hooks =
      parts::Hooks<parts::Timer, parts::Settle, parts::Metrics, world::StreamAccepted, world::StreamConnected,
                   world::StreamSecured, world::StreamReceived, world::StreamClosed, world::Reloaded, NodeIdChanged>;
  // These handlers ignore gossip streams.
  void on(Turn& turn, const world::StreamAccepted& event);
  void on(Turn& turn, const world::StreamConnected& event);
  void on(Turn& turn, const world::StreamSecured& event);
  void on(Turn& turn, const world::StreamReceived& event);
  void on(Turn& turn, const world::StreamClosed& event);
  void on(Turn& turn, const world::Reloaded& event);
  void on(Turn& turn, const NodeIdChanged& event);
  /// Closes the connections of machines that were removed from a managed cluster.
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return transport_.deadline(); }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  struct Open {
    parts::Ticket ticket;
    bool in_parts = false;
  };
  Transport& at(const Turn& turn) {
    transport_.advance(turn.now);
    return transport_;
  }
  void pass_verdict(Turn& turn, const world::StreamSecured& verdict);
  void enter(Turn& turn, wire::rpc::CallId call, std::string what, const Question& question, Then then);

  Calls& table_;
  Calls::Owner calls_;
  Admissions* admissions_;
  Transport transport_;
  world::StreamId next_stream_{4};  // RPC uses multiples of four; gossip uses the other even IDs
  std::map<wire::rpc::CallId, Open> open_;
  base::Queue<Transport::Output> outputs_;
};

}  // namespace core::agent
