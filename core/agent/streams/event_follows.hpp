// Serves /v1/event/stream. Each subscriber receives events starting at its index, and a heartbeat after 30 seconds
// without events.
//
// A subscriber's rights are checked again when tokens, policies or roles change, and when its token expires. The stream
// closes before it would deliver an event that the subscriber may no longer see.
//
// Many events are serialized on a worker, so that a large deployment does not hold up Raft. Later events wait in the
// subscriber's queue meanwhile. The stream closes if that queue overflows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "core/agent/requests/identities.hpp"
#include "core/server/requests/event_log.hpp"

namespace core::agent {

class EventFollows {
 public:
  static constexpr std::size_t max_queued_rows = 65'536;  // of one subscriber

  /// Serializes all events on the event loop.
  EventFollows(const Config& config, const ServerHalf& server, Replies& replies, Identities& identities)
      : config_(config), server_(server), replies_(replies), identities_(identities) {}
  EventFollows(const Config& config, Calls& calls, const ServerHalf& server, Replies& replies, Identities& identities)
      : EventFollows(config, server, replies, identities) {
    calls_.emplace(calls);
  }

  using Hooks = parts::Hooks<parts::Timer, Routed<api::FollowEvents>, RowsChanged, CallersLeft, Exiting>;
  void on(Turn& turn, const Routed<api::FollowEvents>& routed);
  void on(Turn& turn, const RowsChanged& changed);
  void on(Turn& turn, const CallersLeft& left);
  void on(Turn& turn, const Exiting& event);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Follow {
    api::FollowEvents what;  // `what.index` is the index of the next event to queue
    Instant last_sent;
    Instant token_ends = Instant::never();
    bool is_at_a_worker = false;
    std::deque<server::Changes> queue{};
    std::size_t queued_rows = 0;
  };

  void send_events(Turn& turn);
  /// Returns false if the queue has overflowed.
  bool queue_events(Follow& follow) const;
  void send_queued(Turn& turn, const Caller& caller, Follow& follow);
  void send_line(Turn& turn, const Caller& caller, Follow& follow, std::string line);
  /// Reloads the token's rights. Returns false if the token is no longer valid or does not permit the subscription.
  bool refresh_rights(Now now, Follow& follow);
  void end_unauthorised(Turn& turn);

  const Config& config_;
  const ServerHalf& server_;
  Replies& replies_;
  Identities& identities_;
  std::optional<Calls::Owner> calls_;
  std::map<Caller, Follow> follows_;
  std::uint64_t rights_checked_at_ = 0;  // index of the last command checked
  std::uint64_t last_buffered_ = 0;      // index of the newest event at the last change
  std::uint64_t complete_from_ = 0;      // buffered events before this index are followed by a gap
};

}  // namespace core::agent
