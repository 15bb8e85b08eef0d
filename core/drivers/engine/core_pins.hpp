// Moves running containers to other cores, when an allocation has reserved some or given them back.
#pragma once

#include <map>
#include <string>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/dialect.hpp"

namespace core::drivers::engine {

class CorePins {
 public:
  CorePins(Api& api, const Dialect& dialect) : api_(api), dialect_(dialect) {}

  /// `had` is what the container was started or found with, and `wanted` what it is to have: "0-3". The request is
  /// repeated while the engine does not answer. A refusal is told among the task's events.
  void pin(Turn& turn, const world::TaskKey& key, const std::string& container, const std::string& had,
           std::string wanted);
  void forget(const world::TaskKey& key) { pins_.erase(key); }
  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Pin {
    std::string container;
    std::string asked;  // the last that the engine has, or was asked for
    std::string wanted{};
    world::EngineCallId call{};  // 0: none is open
    unsigned attempts = 0;
    Instant retry_at = Instant::never();
  };

  void ask(Turn& turn, Pin& pin);

  Api& api_;
  const Dialect& dialect_;
  std::map<world::TaskKey, Pin> pins_;
};

}  // namespace core::drivers::engine
