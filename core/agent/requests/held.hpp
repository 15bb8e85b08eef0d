// Requests that wait for a leader: for any, for another than the one that failed them, or for this server to catch up.
// Each is routed again as soon as it may go on, and at the latest five seconds after it came in. Whoever held it then
// sees that it cannot be held again, and answers it.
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
  /// Only a server holds requests.
  bool can_hold(Now now, const ApiRequest& request) const {
    return server_ && !is_full() && now.instant < request.asked + timeout;
  }
  /// Until a leader is known and ready. Only if can_hold().
  void until_leader(Now now, ApiRequest request);
  /// For `pause`, or until another server leads. Only if can_hold().
  void retry_after(Now now, ApiRequest request, Duration pause);
  /// For a token that this server cannot judge yet: retries, or answers that the server is not ready.
  void until_caught_up(Turn& turn, ApiRequest request);

  void on(Turn& turn, const CallersLeft& left);
  void wake(Turn& turn) { settle(turn); }
  bool settle(Turn& turn);
  Instant deadline() const;

 private:
  struct Entry {
    ApiRequest request;
    std::optional<Instant> not_before{};
    std::optional<Address> avoid{};  // the leader that failed it, until `not_before`
  };

  const ServerHalf& server_;
  Replies& replies_;
  std::vector<Entry> held_;
};

}  // namespace core::agent
