// Dispatches RunProgram on a simulated host, and implements the few programs that the agent runs for itself.
#pragma once

#include "core/world/work.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/command.hpp"
#include "io-sim/host/machinery.hpp"
#include "io-sim/host/networks.hpp"
#include "io-sim/host/tasks.hpp"
#include "io-sim/host/volumes.hpp"

namespace io_sim {

class Programs {
 public:
  Programs(AgentLink& link, const Machinery& machinery, const Tasks& tasks, Networks& networks, Volumes& volumes)
      : link_(link), machinery_(machinery), tasks_(tasks), networks_(networks), volumes_(volumes) {}

  void on(const core::world::RunProgram& program);

 private:
  CommandResult run_on_host(const core::world::RunProgram& program) const;
  bool exists(const std::string& path) const;
  CommandResult read_sockets(const std::string& cgroup_file) const;

  AgentLink& link_;
  const Machinery& machinery_;
  const Tasks& tasks_;
  Networks& networks_;
  Volumes& volumes_;
};

}  // namespace io_sim
