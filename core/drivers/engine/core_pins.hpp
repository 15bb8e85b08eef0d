// Updates the cpuset of running containers when an allocation reserves or releases cores.
#pragma once

#include <map>
#include <string>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/dialect.hpp"

namespace core::drivers::engine {

class CorePins {
 public:
  CorePins(Api& api, const Dialect& dialect) : api_(api), dialect_(dialect) {}

  /// Updates a container's cpuset to `wanted`, such as "0-3". `had` is its cpuset at start or recovery. The request is
  /// retried while the engine is unresponsive. A rejection is reported as a task event.
  void pin(Turn& turn, const world::TaskKey& key, const std::string& container, const std::string& had,
           std::string wanted);
  void forget(const world::TaskKey& key) { pins_.erase(key); }
  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Pin {
    std::string container;
    std::string asked;  // the cpuset last applied or requested
    std::string wanted{};
    world::EngineCallId call{};  // 0 if no request is pending
    unsigned attempts = 0;
    Instant retry_at = Instant::never();
  };

  void ask(Turn& turn, Pin& pin);

  Api& api_;
  const Dialect& dialect_;
  std::map<world::TaskKey, Pin> pins_;
};

}  // namespace core::drivers::engine
