// Containers that have to go, whether the engine listens at the moment or not; and those that nobody knows any more:
// left by a crash between two steps, or by an engine that did not answer.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "core/drivers/docker/api.hpp"
#include "core/drivers/docker/config.hpp"

namespace core::drivers::docker {

class Removals {
 public:
  Removals(Api& api, const PluginConfig& config, std::string alloc_dir)
      : api_(api), config_(config.gc), alloc_dir_(std::move(alloc_dir)) {}

  /// `container` is an id or a name. It is ended first where it runs.
  void remove(Turn& turn, const std::string& container);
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
    unsigned attempts = 0;
    unsigned later_tries = 0;  // that are left, after the engine has said that there is no such container
    bool was_absent = false;   // at the last try
    Instant again = Instant::never();
  };
  void send(Turn& turn, const std::string& container, Removal& removal);
  void on_listed(Turn& turn, const Answer& answer, const std::set<std::string>& known);

  Api& api_;
  const GcConfig& config_;
  std::string alloc_dir_;  // of all allocations: containers that have a folder below it are this agent's
  std::map<std::string, Removal> removals_;
  world::EngineCallId listing_;
  Instant look_at_ = Instant::never();
};

}  // namespace core::drivers::docker
