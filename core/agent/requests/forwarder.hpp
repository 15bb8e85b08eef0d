// Forwards requests to other agents. Each request is sent as one ApiForward, and the response is relayed to the caller
// in parts. NextHop and Regions choose the target and decide whether to retry.
//
// A write is sent only after the server has answered a ping. A connection looks open for a while after its peer dies,
// and a write sent on it could not be retried, because it might have arrived.
//
// A forwarded request ends in one of four ways: the response is relayed; `failed` is called, if the caller has received
// nothing yet; the caller disconnects; or the leader it was sent to is replaced (on(LeaderChanged)).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

/// The time limit for trying one server after another when forwarding a request to another region.
inline constexpr Duration region_patience = 10s;

/// Whether the request is a volume call from the leader to a node (core/wire/rpc/volume_call.hpp).
bool is_volume_call(const ApiRequest& request);
/// Whether the request can be retried after this failure, because it did not arrive or is idempotent.
bool may_send_again(const ApiRequest& request, const wire::rpc::Failure& failure);

class Forwarder {
 public:
  struct Target {
    std::optional<Address> server{};
    ConnectionId node{};  // if `server` is unset, an open connection from the target node
    bool is_leader = false;
  };
  /// Called when forwarding fails. The callback must retry the request or reply to the caller.
  using Failed = std::function<void(Turn&, ApiRequest&, const wire::rpc::Failure&)>;

  Forwarder(const ServerHalf& server, Rpc& rpc, Replies& replies) : server_(server), rpc_(rpc), replies_(replies) {}

  /// Replies with an error and returns false if the request does not fit in one frame.
  bool forward(Turn& turn, ApiRequest request, const Target& target, Failed failed);
  /// Whether `server` has held a write for much longer than writes take.
  bool is_stalled(Instant now, const Address& server) const;

  using Hooks = parts::Hooks<parts::Timer, CallerSent, CallersLeft, LeaderChanged>;
  void on(Turn& turn, const CallerSent& sent);
  void on(Turn& turn, const CallersLeft& left);
  void on(Turn& turn, const LeaderChanged& event);
  void wake(Turn& turn);
  Instant deadline() const { return give_up_at_; }

 private:
  struct Forwarded {
    ApiRequest request;
    Failed failed;
    std::optional<Address> leader{};        // the leader that the request was sent to
    Instant give_up_at = Instant::never();  // response deadline after a leader change
    bool is_sent = false;                   // false while the ping is pending
    bool has_begun = false;                 // part of the response has arrived
    bool is_paced = false;                  // whether the caller's messages must be relayed to the target
    bool is_upload = false;                 // the body is being sent in parts, and the last reply is the response
    api::Answer gathered{};                 // the buffered response for a local caller
    std::optional<Address> write_to{};      // the server, if this is a write that it should answer at once
    Instant sent_at{};
  };

  void ping(Turn& turn, Forwarded forwarded, const Target& target);
  void send(Turn& turn, Forwarded forwarded, const Target& target);
  void answered(Turn& turn, RpcAnswer& answer);
  void relay(Turn& turn, Forwarded& forwarded, wire::rpc::ApiReply& part);
  /// Removes and returns the forwarded request, and cancels its RPC if the RPC is still pending.
  Forwarded take_back(Turn& turn, wire::rpc::CallId call);

  const ServerHalf& server_;
  Rpc& rpc_;
  Replies& replies_;
  std::map<wire::rpc::CallId, Forwarded> forwarded_;
  Instant give_up_at_ = Instant::never();  // no later than the earliest give_up_at
};

}  // namespace core::agent
