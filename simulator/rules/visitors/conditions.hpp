// Follows the condition of the machines of the first region from outside, and turns it into the times that the manual
// gives the cluster (docs/operating/outages.md). Of the agents it reads only their settings, which server leads, and
// when a server that had left votes again.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "simulator/rules/visitors/deadline.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

class MachineConditions {
 public:
  static constexpr core::Duration look_interval = std::chrono::milliseconds(250);

  explicit MachineConditions(const Cluster& cluster);

  /// Call at least once in each `look_interval`.
  void look();
  /// Call when an agent receives a signal.
  void signalled(NodeId node, const core::world::Signalled& signal);
  TrueTime latest_look() const { return looked_; }

  /// When service discovery must avoid a machine that the latest look has found without power or cut off.
  Deadline time_to_notice(NodeId node) const;
  /// No decision of the servers is due before this time.
  const Deadline& servers_ready() const { return servers_ready_; }
  /// Nothing that the node's agent has to report or to learn is due before this time.
  Deadline agent_ready(NodeId node) const;
  /// The same for what it has to write.
  Deadline disk_ready(NodeId node) const;
  /// Until this time, the servers may take the machine for dead, because no server has heard its agent.
  const Deadline& suspected(NodeId node) const { return machines_[node].suspected; }
  bool is_heard(NodeId node) const { return machines_[node].is_heard; }
  /// Whether its agent has just been told that the machine shuts down. Its tasks may still run.
  bool is_shutting_down(NodeId node) const;
  /// Whether its agent is stopped, must have announced that, and is within its grace.
  bool is_in_grace(NodeId node) const { return machines_[node].grace_ends > looked_; }
  /// Whether the servers may still take its agent for stopped, and so need not notice the machine's death.
  bool may_be_in_grace(NodeId node) const { return machines_[node].possible_grace_ends > looked_; }

 private:
  struct Stop {
    std::uint64_t life = 0;
    core::Duration grace{};
    bool machine_stops = false;
    TrueTime at{};
    bool has_ended = false;
  };
  struct Machine {
    std::uint64_t life = 0;
    bool runs = false;       // its agent
    bool is_able = false;    // to do a server's work
    bool is_former = false;  // it has left the servers, and no leader has made it a voter again
    bool is_heard = false;
    std::optional<Stop> stop{};  // of its agent's latest process
    bool has_shut_down = false;
    TrueTime grace_ends{};
    TrueTime possible_grace_ends{};
    TrueTime unheard_at{};  // by a leader
    TrueTime changed_at{};  // `is_able`
    TrueTime in_touch_at{};
    TrueTime had_descriptors_at{};
    Deadline ready{};
    Deadline disk{};
    Deadline suspected{};
  };

  bool meet(NodeId a, NodeId b) const;
  /// When a cut or a server other than `node` has last changed.
  TrueTime other_disturbed_at(NodeId node) const;
  /// Returns how many servers have changed.
  int look_at_machines();
  void look_at_servers(bool have_changed);
  void look_at_stop(NodeId node, bool is_alone);
  void look_at_contact(NodeId node);

  const Cluster& cluster_;
  const io_sim::World& world_;
  const core::Duration death_limit_;
  std::vector<NodeId> nodes_;
  std::vector<NodeId> servers_;
  std::vector<Machine> machines_;  // by node
  TrueTime looked_;
  TrueTime previous_look_;  // whatever the latest look has found new has happened after it
  TrueTime disturbed_at_;   // when a server or a cut has last changed
  std::optional<NodeId> leader_;
  bool has_quorum_ = false;
  bool awaits_first_leader_ = true;
  Deadline servers_ready_;
};

}  // namespace simulator::checkers
