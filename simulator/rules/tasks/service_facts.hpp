// Provides the data that the service checkers use: job files, task events and host processes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/model/allocation.hpp"
#include "io-sim/world.hpp"

namespace simulator {
class Cluster;
}

namespace simulator::checkers {

/// A view of one allocation on its host, taken after its client has handled an event.
struct AllocSight {
  const core::model::Allocation& alloc;
  const core::model::TaskGroup& group;
  const io_sim::Host& host;
  const io_sim::Consul* consul;  // null if the host has no Consul agent
  io_sim::TrueTime at;
  core::WallTime wall;           // the client's wall clock
  io_sim::TrueTime agent_calm;   // the agent has run at full speed since this time
  io_sim::TrueTime consul_calm;  // the agent must be in sync with Consul from this time; may be in the future

  /// Returns the task's running process, or null if it has none.
  const io_sim::HostTask* process(const std::string& task) const;
  /// Whether the task has a process that the client knows about.
  bool runs(const std::string& task) const;
  /// Returns the event that requested a restart of the task's current run, or null.
  const core::model::TaskEvent* restart_order(const std::string& task) const;
  /// Whether a restart or stop of the task has been requested.
  bool is_ending(const std::string& task) const;
  /// Whether the group has a single task that is in its first run.
  bool is_only_run() const;
};

/// Returns nullopt if the agent is down or does not have the allocation. The two calm times are not set.
std::optional<AllocSight> sight_on_client(const Cluster& cluster, io_sim::NodeId node, const std::string& alloc_id);

/// A service check defined in the job file.
struct JobCheck {
  const core::model::Service& service;
  const core::model::ServiceCheck& check;
  std::string owner;  // the task that defines the service; empty for a group service

  bool is_consuls() const { return service.provider != "nomad"; }
  io_sim::TrueTime calm(const AllocSight& sight) const { return is_consuls() ? sight.consul_calm : sight.agent_calm; }
  /// Maximum time until the client sees a change in the check's result.
  core::Duration lag() const;
};
std::vector<JobCheck> checks_in(const core::model::TaskGroup& group);

/// Returns the port label of the service's sidecar, or nullopt if it has no sidecar.
std::optional<std::string> sidecar_port(const core::model::TaskGroup& group, const core::model::Service& service);

/// The result that a check would have if it ran now.
struct CheckTruth {
  bool passes = false;
  io_sim::TrueTime since;  // the result has held since at least this time
};
/// Returns the result that the check would have now, or nullopt if no process is listening or the check's target is
/// ambiguous.
std::optional<CheckTruth> truth_of(const AllocSight& sight, const JobCheck& one);

/// These functions return the lower and upper bound of `span` on a simulated clock that drifts by up to 10%.
inline core::Duration at_least(core::Duration span) { return span - span / 10; }
inline core::Duration at_most(core::Duration span) { return span + span / 10; }

}  // namespace simulator::checkers
