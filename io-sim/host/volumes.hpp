// Simulates the volume helper (core/world/volume_program.hpp) and CSI plugins. Every plugin has a controller service
// and can create, attach and stage volumes. Mounts last until they are unmounted or the host reboots.
#pragma once

#include <set>
#include <string>

#include "core/world/work.hpp"
#include "io-sim/host/agent_link.hpp"

namespace io_sim {

class Volumes {
 public:
  explicit Volumes(AgentLink& link) : link_(link) {}

  static bool is_helper(const core::world::RunProgram& program);
  void run_helper(const core::world::RunProgram& program);

  /// The paths at which volumes are staged or published, as the plugins see them.
  const std::set<std::string>& mounts() const { return mounts_; }
  void lose_power() { mounts_.clear(); }

 private:
  core::world::ProgramRan call_plugin(const core::world::RunProgram& program);

  AgentLink& link_;
  std::set<std::string> mounts_;
};

}  // namespace io_sim
