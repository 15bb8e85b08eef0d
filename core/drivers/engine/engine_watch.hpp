// Fingerprints the container engine and tracks its availability.
//
// EngineWatch keeps an idle event stream open, which breaks when the engine stops. The I/O layer then waits for the
// socket to accept connections again. A hung engine keeps the stream open, so the engine is also probed when another
// call is slow. An engine without an event stream is polled.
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
  /// Call when another call could not connect. An engine that shuts down closes its socket long before its streams.
  void on_not_connected(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  bool is_up() const { return state_ == State::up; }
  /// Returns the last fingerprint: the version, then the responses to Dialect::questions. Empty if the engine was never
  /// up.
  const std::vector<boost::json::value>& facts() const { return facts_; }
  /// True if facts() describes the currently running engine.
  bool is_current() const { return is_up() && then_ == &EngineWatch::on_event; }
  /// True if the engine went down or was fingerprinted since the last call.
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
  std::vector<boost::json::value> answers_;  // responses so far in the current fingerprint
};

}  // namespace core::drivers::engine
