// Commands inside tasks that operators talk to over a websocket (`nomad alloc exec`), in Nomad's messages.
//
// Nothing runs ahead of its reader. Each message of the caller is acknowledged by an empty one when it has gone to the
// command, and each of the command's by an empty one of the caller's. The two ends know how many they may send
// meanwhile (io-real/host/programs/sessions.hpp, io-real/net/http/websocket.hpp); here they are only passed on.
//
// A session is a stream and no call: it has no deadline, and ends with its command or its caller.
#pragma once

#include <map>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

class ExecSessions {
 public:
  ExecSessions(const Config& config, ClientHalf& client, Replies& replies)
      : config_(config), client_(client), replies_(replies) {}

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
