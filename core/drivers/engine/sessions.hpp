// Commands in a task's container that operators talk to, and what a container uses.
//
// The engine's stream is paced like the session (io-real/host/programs/sessions.hpp): an empty piece of it says that
// one of ours has been taken, and each of its pieces is answered by an empty one when all that came of it was taken.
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
    world::EngineCallId call;  // that it waits for
    std::string exec;          // the engine's id of it
    bool connected = false;
    std::vector<world::SendToSession> waiting;  // that came before it was
    world::ResizeSession size;
    std::string unread;           // of a frame
    std::deque<int> taken_later;  // of each piece that was told: how many parts of it are not taken yet
  };

  void on_made(Turn& turn, Session& session, const Answer& answer);
  void on_talk(Turn& turn, Session& session, const Answer& answer);
  void on_ended(Turn& turn, const Session& session, const Answer& answer);
  /// How many outputs came of it.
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
