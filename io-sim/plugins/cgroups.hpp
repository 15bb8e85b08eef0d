// The cgroups and log FIFOs that an agent provides for the tasks of external drivers.
#pragma once

#include <map>
#include <string>

#include "core/world/plugin.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/tasks.hpp"

namespace io_sim::plugins {

class Cgroups {
 public:
  Cgroups(AgentLink& link, Tasks& tasks) : link_(link), tasks_(tasks) {}

  void on(const core::world::PreparePluginTask& prepare);
  void on(const core::world::ReleasePluginTask& wanted);
  /// Releases all tasks of the allocation.
  void on(const core::world::RemoveAllocDir& remove);
  void lose_power() { prepared_.clear(); }

  static std::string path_of(const core::world::TaskKey& key);
  /// The tasks that are prepared and not released.
  const std::map<core::world::TaskKey, core::world::PreparePluginTask>& all() const { return prepared_; }

 private:
  void release(const core::world::TaskKey& key);

  AgentLink& link_;
  Tasks& tasks_;
  std::map<core::world::TaskKey, core::world::PreparePluginTask> prepared_;
};

}  // namespace io_sim::plugins
