// Interactive exec sessions and resource statistics for a task's container.
//
// The engine stream has the same flow control as the session (io-real/host/programs/sessions.hpp): an empty chunk
// acknowledges one chunk from the other side. We acknowledge a chunk once all of its output is consumed.
#pragma once

#include <deque>
#include <map>
#include <string>

#include "core/drivers/engine/api.hpp"

namespace core::drivers::engine {

class Sessions {
 public:
  explicit Sessions(Api& api) : api_(api) {}

  void open(Turn& turn, const std::string& container, world::OpenSession session);
  void tell(Turn& turn, const SessionWord& word);
  void measure(Turn& turn, const std::string& container, const world::MeasureTask& what);
  bool handle(Turn& turn, const Answer& answer);

 private:
  enum class Stage { makes, talks, ended };
  struct Session {
    world::OpenSession wanted;
    Stage stage = Stage::makes;
    world::EngineCallId call;  // the pending call
    std::string exec;          // the engine's exec ID
    bool connected = false;
    std::vector<world::SendToSession> waiting;  // input received before the session was attached
    world::ResizeSession size;
    std::string unread;           // an incomplete frame
    std::deque<int> taken_later;  // number of unacknowledged outputs for each forwarded chunk
  };

  void on_made(Turn& turn, Session& session, const Answer& answer);
  void on_talk(Turn& turn, Session& session, const Answer& answer);
  void on_ended(Turn& turn, const Session& session, const Answer& answer);
  /// Forwards a chunk and returns the number of output events that it produced.
  int say(Turn& turn, Session& session, std::string_view piece);
  void on(Turn& turn, Session& session, const world::SendToSession& word);
  void on(Turn& turn, Session& session, const world::ResizeSession& word);
  void on(Turn& turn, Session& session, const world::CloseSession& word);
  void give_up(Turn& turn, world::SessionId session, std::string error);

  Api& api_;
  std::map<world::SessionId, Session> sessions_;
  std::map<world::EngineCallId, world::HostToken> measures_;
};

}  // namespace core::drivers::engine
