// Whether there is an engine, what it can do, and when it goes and comes back.
//
// Nothing is asked again and again: a stream of events that do not happen is held open, and breaks when the engine
// goes; then the shell is asked to wait until somebody listens again. An engine that hangs keeps that stream open, so
// it is also asked when another call has waited long for its answer.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/drivers/docker/api.hpp"
#include "core/drivers/docker/config.hpp"

namespace core::drivers::docker {

class EngineWatch {
 public:
  EngineWatch(Api& api, const PluginConfig& config) : api_(api), config_(config) {}

  void begin(Turn& turn);
  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;

  bool is_up() const { return state_ == State::up; }
  /// Nobody knows yet whether there is one.
  bool is_unknown() const { return state_ == State::unknown; }

 private:
  enum class State { unknown, up, down };
  using Step = void (EngineWatch::*)(Turn&, const Answer&);

  void ask(Turn& turn, world::CallEngine call, Step then);
  void look(Turn& turn, bool when_there);
  void on_version(Turn& turn, const Answer& answer);
  void on_info(Turn& turn, const Answer& answer);
  void on_bridge(Turn& turn, const Answer& answer);
  void watch(Turn& turn);
  void on_event(Turn& turn, const Answer& answer);
  void gone(Turn& turn, const Answer& answer);

  Api& api_;
  const PluginConfig& config_;
  State state_ = State::unknown;
  bool detected_ = false;
  bool podman_ = false;
  unsigned failures_ = 0;
  world::EngineCallId call_;
  Step then_ = nullptr;
  Instant look_at_ = Instant::never();
  std::map<std::string, std::string> attributes_;
};

}  // namespace core::drivers::docker
