// The views of agents and hosts that the hooks of a Rule receive.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/raft/raft.hpp"
#include "core/state/command.hpp"
#include "core/state/state.hpp"
#include "io-sim/world.hpp"
#include "simulator/rules/rule.hpp"

namespace simulator {
class Cluster;
}

namespace simulator::checkers {

using io_sim::NodeId;
using io_sim::TrueTime;

/// A leader's handing its leadership over, which an operator, or its own leaving, has made it begin.
struct HandOver {
  TrueTime at = TrueTime::never();
  std::string to;  // the id of the server that is to lead
};
inline const HandOver no_hand_over{};

/// A server as it is after an event. The references hold during the call only.
struct Sight {
  NodeId node;
  std::size_t server;  // 0 .. servers-1
  const std::string& name;
  std::uint64_t life;
  std::uint64_t disk;  // counts its disks: another number is a new one, which holds nothing of the old
  TrueTime at;
  const std::string& id;
  const core::raft::Raft& raft;
  const core::state::State& state;
  const HandOver& hand_over = no_hand_over;  // the last that it began
  bool connection_closed = false;            // that was the event
};

/// An entry that is committed for the first time anywhere. `sight` is the server that knows it first.
struct Commit {
  const Sight& sight;
  const core::raft::Entry& entry;
  const core::state::Command* command;  // null: none, or not to be read
  /// As the region's state was known before this event. Null in recordings.
  const core::state::State* before = nullptr;
};

class Health;

/// The whole cluster, about once a virtual second.
struct Round {
  TrueTime at;
  const Cluster& cluster;
  const Health& health;
};

/// An event that an agent has just handled.
struct Handled {
  NodeId node;
  TrueTime at;
  const core::world::Event& event;
  const core::world::Effects& effects;
  bool has_faults;  // a fault is active or has just ended
};

/// A host is about to start a process or container.
struct TaskLaunch {
  NodeId node;
  TrueTime at;
  const Cluster& cluster;
  const io_sim::Launch& launch;
  const core::model::Allocation* alloc;  // null if an engine starts a container after its agent has ended
};

struct TaskSignal {
  NodeId node;
  TrueTime at;
  const core::world::TaskKey& key;
  std::int32_t signal = 0;
};

struct TaskEnd {
  NodeId node;
  const io_sim::HostTask& task;
};

struct VisitedService;

/// Some of a visitor's requests have failed, with or without an excuse of VISITOR.
struct FailedVisit {
  const std::string& visitor;
  const VisitedService& service;
  NodeId from;
  core::Duration interval;  // until the next visit
};

/// The cluster after the faults have ended.
struct RunEnd {
  const Cluster& cluster;
  const std::vector<bool>& written;  // for each region, whether a write has succeeded since then
};

/// A rule that knows its name, and so can also run without the table, for example on recordings.
class Checker : public Rule {
 public:
  virtual std::string_view invariant() const = 0;
};

}  // namespace simulator::checkers
