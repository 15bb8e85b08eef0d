// What the checkers of services read: job files, the events that tasks report, and the processes on the hosts.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/model/allocation.hpp"
#include "io-sim/world.hpp"

namespace simulator::checkers {

/// One allocation on its client's host, after an event of that client.
struct AllocSight {
  const core::model::Allocation& alloc;
  const core::model::TaskGroup& group;
  const io_sim::Host& host;
  const io_sim::Consul* consul;  // null: the host has none
  io_sim::TrueTime at;
  core::WallTime wall;           // by the client's clock
  io_sim::TrueTime agent_calm;   // since then the agent has run at full speed
  io_sim::TrueTime consul_calm;  // ... and from then on it must be in step with its Consul; it may lie ahead

  /// Null: it has no process.
  const io_sim::HostTask* process(const std::string& task) const;
  /// It has a process, and its client knows that.
  bool runs(const std::string& task) const;
  /// The order to restart the present run of the task; null: there is none.
  const core::model::TaskEvent* restart_order(const std::string& task) const;
  /// It has been told to restart or to end.
  bool is_ending(const std::string& task) const;
  /// The group has one task, and this is its first run.
  bool is_only_run() const;
};

/// A check of the job file.
struct JobCheck {
  const core::model::Service& service;
  const core::model::ServiceCheck& check;
  std::string owner;  // the task that has the service; empty: the group

  bool is_consuls() const { return service.provider != "nomad"; }
  io_sim::TrueTime calm(const AllocSight& sight) const { return is_consuls() ? sight.consul_calm : sight.agent_calm; }
  /// How long it may take until a client knows that the answer to the check has changed.
  core::Duration lag() const;
};
std::vector<JobCheck> checks_in(const core::model::TaskGroup& group);

/// The label of the port of the service's sidecar; nothing: it has none.
std::optional<std::string> sidecar_port(const core::model::TaskGroup& group, const core::model::Service& service);

/// What the processes would answer to a check now.
struct CheckTruth {
  bool passes = false;
  io_sim::TrueTime since;  // at least
};
/// Nothing: it is unclear who answers, or nobody listens.
std::optional<CheckTruth> truth_of(const AllocSight& sight, const JobCheck& one);

/// Clocks of simulated machines drift: a span that they measure is between these.
inline core::Duration at_least(core::Duration span) { return span - span / 10; }
inline core::Duration at_most(core::Duration span) { return span + span / 10; }

}  // namespace simulator::checkers
