// Containers that have to go, whether the engine listens at the moment or not; and those that nobody knows any more:
// left by a crash between two steps, or by an engine that did not answer.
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

  /// `container` is an id or a name. It is ended first where it runs. `name` is for is_removing().
  void remove(Turn& turn, const std::string& container, const std::string& name = "");
  /// The engine has been asked to remove the container of this name, and has not answered yet.
  bool is_removing(const std::string& name) const;
  /// The same for a container that the engine may still be creating: if it is not there, it is tried again later.
  void remove_pending(Turn& turn, const std::string& name);
  /// A new container is to have this name, and no such later try may hit it.
  void reuse(const std::string& name);
  /// Something was started or ended: some time later it is looked whether anything was left behind.
  void stir(Turn& turn);
  void on_engine_up(Turn& turn);

  /// Given the containers that are known, removes those of this agent that are not.
  using Known = std::function<std::set<std::string>()>;
  bool handle(Turn& turn, const Answer& answer, const Known& known);
  void wake(Turn& turn, bool engine_is_up);
  Instant deadline() const;

 private:
  struct Removal {
    world::EngineCallId call;
    std::string name;
    unsigned attempts = 0;
    unsigned later_tries = 0;  // that are left, after the engine has said that there is no such container
    bool was_absent = false;   // at the last try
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
