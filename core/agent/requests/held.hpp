// Holds requests until a leader is elected, a failed leader is replaced, or this server catches up. A request is routed
// again as soon as it can proceed, and at most five seconds after it arrived. A request older than five seconds cannot
// be held again.
#pragma once

#include <optional>
#include <vector>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

inline constexpr const char* not_ready_text =
    "server is not ready: it cannot check the token until it has caught up with a leader";

class Held {
 public:
  static constexpr Duration timeout = 5s;
  static constexpr Duration retry_pause = timeout / 16;

  Held(const ServerHalf& server, Replies& replies) : server_(server), replies_(replies) {}

  bool is_full() const { return held_.size() >= max_waiting_requests; }
  /// Whether the agent is a server, the queue has room and the request's hold timeout has not expired.
  bool can_hold(Now now, const ApiRequest& request) const {
    return server_ && !is_full() && now.instant < request.asked + timeout;
  }
  /// Holds the request until a leader is known and ready. Requires can_hold().
  void until_leader(Now now, ApiRequest request);
  /// Holds the request for `pause` or until the leader changes. Requires can_hold().
  void retry_after(Now now, ApiRequest request, Duration pause);
  /// Holds a request whose token this server cannot validate yet. If the request cannot be held, replies that the
  /// server is not ready.
  void until_caught_up(Turn& turn, ApiRequest request);

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, CallersLeft>;
  void on(Turn& turn, const CallersLeft& left);
  void wake(Turn& turn) { settle(turn); }
  bool settle(Turn& turn);
  Instant deadline() const;

 private:
  struct Entry {
    ApiRequest request;
    std::optional<Instant> not_before{};
    std::optional<Address> avoid{};  // the failed leader, avoided until `not_before`
  };

  const ServerHalf& server_;
  Replies& replies_;
  std::vector<Entry> held_;
};

}  // namespace core::agent
