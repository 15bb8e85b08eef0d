// Serves `nomad alloc exec` sessions over a websocket, using Nomad's message format.
//
// Both directions have flow control. Each input message is acknowledged with an empty message once it has been written
// to the command, and the caller acknowledges output in the same way. The two endpoints limit the amount of
// unacknowledged data (io-real/host/programs/sessions.hpp, io-real/net/http/websocket.hpp). This class only relays
// messages.
//
// A session has no deadline. It ends when the command exits or the caller disconnects.
#pragma once

#include <map>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

class ExecSessions {
 public:
  ExecSessions(const Config& config, ClientHalf& client, Replies& replies)
      : config_(config), client_(client), replies_(replies) {}

  using Hooks =
      parts::Hooks<Routed<api::TalkToTask>, CallerSent, CallersLeft, world::SessionOutput, world::SessionEnded>;
  void on(Turn& turn, const Routed<api::TalkToTask>& routed);
  void on(Turn& turn, const CallerSent& sent);
  void on(Turn& turn, const CallersLeft& left);
  void on(Turn& turn, const world::SessionOutput& output);
  void on(Turn& turn, const world::SessionEnded& ended);

 private:
  void close(Turn& turn, world::SessionId id);

  const Config& config_;
  ClientHalf& client_;
  Replies& replies_;
  std::map<world::SessionId, Caller> sessions_;
  world::SessionId last_id_;
};

}  // namespace core::agent
