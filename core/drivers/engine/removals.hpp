// Removes containers, retrying while the engine is down. Also removes dangling containers left by an agent crash or an
// unresponsive engine.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/settings.hpp"

namespace core::drivers::engine {

class Removals {
 public:
  Removals(Api& api, const Settings& settings) : api_(api), settings_(settings), config_(settings.gc) {}

  /// Removes `container`, an ID or a name, and kills it first if it is running. `name` is used by is_removing().
  void remove(Turn& turn, const std::string& container, const std::string& name = "");
  /// True if a removal request for the container with this name is in flight.
  bool is_removing(const std::string& name) const;
  /// Like remove(), but for a container whose create request may still be in flight. Retries later if the container
  /// does not exist yet.
  void remove_pending(Turn& turn, const std::string& name);
  /// Cancels pending retries for `name`, so that they cannot remove a new container with that name.
  void reuse(const std::string& name);
  /// Schedules a scan for dangling containers. Call after a container starts or exits.
  void stir(Turn& turn);
  void on_engine_up(Turn& turn);

  /// Returns the tracked containers. This agent's other containers are removed as dangling.
  using Known = std::function<std::set<std::string>()>;
  bool handle(Turn& turn, const Answer& answer, const Known& known);
  void wake(Turn& turn, bool engine_is_up);
  Instant deadline() const;

 private:
  struct Removal {
    world::EngineCallId call;
    std::string name;
    unsigned attempts = 0;
    unsigned later_tries = 0;  // retries left after a "no such container" response
    bool was_absent = false;   // the container did not exist at the last attempt
    Instant again = Instant::never();
  };
  void send(Turn& turn, const std::string& container, Removal& removal);
  void on_listed(Turn& turn, const Answer& answer, const std::set<std::string>& known);

  Api& api_;
  const Settings& settings_;
  const GcConfig& config_;
  std::map<std::string, Removal> removals_;
  world::EngineCallId listing_;
  Instant look_at_ = Instant::never();
};

}  // namespace core::drivers::engine
