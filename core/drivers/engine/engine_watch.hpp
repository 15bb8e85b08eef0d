// Whether there is an engine, what it can do, and when it goes and comes back.
//
// Nothing is asked again and again: a stream of events that do not happen is held open, and breaks when the engine
// goes; then the shell is asked to wait until somebody listens again. An engine that hangs keeps that stream open, so
// it is also asked when another call has waited long for its answer.
#pragma once

#include <utility>
#include <vector>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/dialect.hpp"

namespace core::drivers::engine {

class EngineWatch {
 public:
  EngineWatch(Api& api, const Dialect& dialect) : api_(api), dialect_(dialect) {}

  void begin(Turn& turn);
  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;

  bool is_up() const { return state_ == State::up; }
  /// What it said when it last came up: its version, then the answers to Dialect::questions. Empty: it never was up.
  const std::vector<boost::json::value>& facts() const { return facts_; }
  /// Whether facts() are those of the engine that answers now.
  bool is_current() const { return is_up() && then_ == &EngineWatch::on_event; }
  /// Whether it has gone, or has told its facts, since the last call.
  bool take_change() { return std::exchange(changed_, false); }

 private:
  enum class State { unknown, up, down };
  using Step = void (EngineWatch::*)(Turn&, const Answer&);

  void ask(Turn& turn, world::CallEngine call, Step then);
  void look(Turn& turn, bool when_there);
  void on_version(Turn& turn, const Answer& answer);
  void ask_next(Turn& turn);
  void on_answered(Turn& turn, const Answer& answer);
  void watch(Turn& turn);
  void on_event(Turn& turn, const Answer& answer);
  void gone(Turn& turn, const Answer& answer);

  Api& api_;
  const Dialect& dialect_;
  State state_ = State::unknown;
  bool changed_ = false;
  unsigned failures_ = 0;
  world::EngineCallId call_;
  Step then_ = nullptr;
  Instant look_at_ = Instant::never();
  Instant watches_since_;
  std::vector<boost::json::value> facts_;
  std::vector<boost::json::value> answers_;  // so far, while it is being asked
};

}  // namespace core::drivers::engine
