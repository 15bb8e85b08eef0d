// Callers of /v1/event/stream. Each is sent the events of the server's event log from its index on, and a heartbeat
// when there was none for 30 seconds.
//
// A follower's rights are checked again when tokens, policies or roles change, and when its token expires. Its stream
// ends before it is sent an event that it may no longer see.
#pragma once

#include <cstdint>
#include <map>

#include "core/agent/requests/identities.hpp"

namespace core::agent {

class EventFollows {
 public:
  EventFollows(const Config& config, const ServerHalf& server, Replies& replies, Identities& identities)
      : config_(config), server_(server), replies_(replies), identities_(identities) {}

  void on(Turn& turn, const Routed<api::FollowEvents>& routed);
  void on(Turn& turn, const RowsChanged&) { send_events(turn); }
  void on(Turn& turn, const CallersLeft& left);
  void on(Turn& turn, const Exiting& event);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Follow {
    api::FollowEvents what;  // its index is that of the next event to send
    Instant last_sent;
    Instant token_ends = Instant::never();
  };

  void send_events(Turn& turn);
  /// Takes up the rights that the token has by now. False: they are not enough.
  bool refresh_rights(Now now, Follow& follow);
  void end_unauthorised(Turn& turn);

  const Config& config_;
  const ServerHalf& server_;
  Replies& replies_;
  Identities& identities_;
  std::map<Caller, Follow> follows_;
  std::uint64_t rights_checked_at_ = 0;  // the index of the last command that is taken into account
};

}  // namespace core::agent
