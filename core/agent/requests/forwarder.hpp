// Requests that another agent answers. Each is sent whole, as ApiForward, and its answer is relayed to the caller part
// by part. Whom to ask, and whom to ask next, is decided by NextHop and Regions.
//
// A write is sent to a server only after that server has answered a ping. A connection looks open for a while after its
// other side has died, and a write that went into it could not be sent again: nobody can tell that it never arrived.
//
// A forwarded request ends in one of four ways: its answer is relayed; `failed` gets it back, if no part of an answer
// has reached the caller; its caller leaves; or it went to a leader that was replaced (on(LeaderChanged)).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

/// After this time no further server of another region is tried.
inline constexpr Duration region_patience = 10s;

/// Whether it is the leader's call to a node about a volume (core/wire/rpc/volume_call.hpp).
bool is_volume_call(const ApiRequest& request);
/// Whether the request may be sent again after this failure: it has not arrived, or it does no harm if it arrives
/// twice.
bool may_send_again(const ApiRequest& request, const wire::rpc::Failure& failure);

class Forwarder {
 public:
  struct Target {
    std::optional<Address> server{};
    ConnectionId node{};  // without `server`: an open connection that the request's node has made
    bool is_leader = false;
  };
  /// It owes the caller an answer from then on.
  using Failed = std::function<void(Turn&, ApiRequest&, const wire::rpc::Failure&)>;

  Forwarder(const ServerHalf& server, Rpc& rpc, Replies& replies) : server_(server), rpc_(rpc), replies_(replies) {}

  /// False if the request does not fit in one frame; its caller has been told so.
  bool forward(Turn& turn, ApiRequest request, const Target& target, Failed failed);

  void on(Turn& turn, const CallerSent& sent);
  void on(Turn& turn, const CallersLeft& left);
  void on(Turn& turn, const LeaderChanged& event);
  void wake(Turn& turn);
  Instant deadline() const { return give_up_at_; }

 private:
  struct Forwarded {
    ApiRequest request;
    Failed failed;
    std::optional<Address> leader{};        // to whom it went as the leader
    Instant give_up_at = Instant::never();  // another leads, and the answer is not waited for any longer
    bool is_sent = false;                   // otherwise its call is the ping
    bool has_begun = false;                 // a part of the answer has come
    bool is_paced = false;                  // the other side waits for the caller's messages
    api::Answer gathered{};                 // for a local caller
  };

  void ping(Turn& turn, Forwarded forwarded, const Target& target);
  void send(Turn& turn, Forwarded forwarded, const Target& target);
  void answered(Turn& turn, RpcAnswer& answer);
  void relay(Turn& turn, Forwarded& forwarded, wire::rpc::ApiReply& part);
  /// Cancels the call, unless it has ended.
  Forwarded take_back(Turn& turn, wire::rpc::CallId call);

  const ServerHalf& server_;
  Rpc& rpc_;
  Replies& replies_;
  std::map<wire::rpc::CallId, Forwarded> forwarded_;
  Instant give_up_at_ = Instant::never();  // no later than the first of them
};

}  // namespace core::agent
