// Serves /v1/event/stream. Each subscriber receives events starting at its index, and a heartbeat after 30 seconds
// without events.
//
// A subscriber's rights are checked again when tokens, policies or roles change, and when its token expires. The stream
// closes before it would deliver an event that the subscriber may no longer see.
//
// Many events are serialized on a worker, so that a large deployment does not hold up Raft. A stream closes if that
// falls so far behind that the server has dropped its next events.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/agent/requests/identities.hpp"

namespace core::agent {

class EventFollows {
 public:
  EventFollows(const Config& config, Calls& calls, const ServerHalf& server, Replies& replies, Identities& identities)
      : config_(config), server_(server), replies_(replies), identities_(identities), calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, Routed<api::FollowEvents>, RowsChanged, CallersLeft, Exiting>;
  void on(Turn& turn, const Routed<api::FollowEvents>& routed);
  void on(Turn& turn, const RowsChanged& changed);
  void on(Turn& turn, const CallersLeft& left);
  void on(Turn& turn, const Exiting& event);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Follow {
    api::FollowEvents what;  // `what.index` is the index of the next event to send
    Instant last_sent;
    Instant token_ends = Instant::never();
    bool is_at_a_worker = false;
    std::uint64_t first_waiting = 0;  // the index of the oldest command that came meanwhile; 0: none
  };

  void send_events(Turn& turn);
  /// Returns false if events were lost.
  bool send_events(Turn& turn, const Caller& caller, Follow& follow);
  void send_line(Turn& turn, const Caller& caller, Follow& follow, std::string line);
  /// Reloads the token's rights. Returns false if the token is no longer valid or does not permit the subscription.
  bool refresh_rights(Now now, Follow& follow);
  void end_unauthorised(Turn& turn);

  const Config& config_;
  const ServerHalf& server_;
  Replies& replies_;
  Identities& identities_;
  Calls::Owner calls_;
  std::map<Caller, Follow> follows_;
  std::uint64_t rights_checked_at_ = 0;  // index of the last command checked
  std::uint64_t last_buffered_ = 0;      // index of the newest event at the last change
  std::uint64_t complete_from_ = 0;      // buffered events before this index are followed by a gap
};

}  // namespace core::agent
