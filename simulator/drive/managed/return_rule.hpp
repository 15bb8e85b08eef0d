// RETURN: every member of a managed cluster that can reach a server is in the cluster again within a minute.
//
// A machine is in the cluster if its API names the current leader, its node is ready at its address, and its server
// votes at that address. It can reach a server if it has had the time to learn an address that a server still has, or
// if it is a server whose address the cluster knows. What it has in fact stored does not count.
#pragma once

#include <set>
#include <tuple>
#include "simulator/drive/managed/generation_rule.hpp"

namespace simulator {

class ReturnRule {
 public:
  /// Why a machine cannot return without an operator.
  enum class Obstacle { none, not_a_member, distrust, no_address, older_copy };

  ReturnRule(ManagedScene& scene, GenerationRule& generations);

  /// Call about once a second.
  void look();
  /// The machine has the servers' addresses from a command.
  void joined(NodeId node);

  // As of the last look.
  /// Empty if the machine is in the cluster.
  const std::string& why_out(NodeId node) const { return seen_[node].why_out; }
  /// For how long it has been in the cluster, or out of it.
  core::Duration unchanged_for(NodeId node) const { return scene_.world.now() - seen_[node].since; }
  Obstacle obstacle(NodeId node) const { return seen_[node].obstacle; }
  /// For how long one leader has led over a network without faults.
  core::Duration calm_for() const { return scene_.world.now() - calm_since_; }

 private:
  struct Seen {
    std::string why_out = "it has not started";
    TrueTime since{};
    std::uint64_t life = 0;  // in which it was last in the cluster
    Obstacle obstacle = Obstacle::none;
    TrueTime due_since{};           // the minute counts from here
    std::optional<NodeId> named{};  // the leader in the last answer of its API
    std::uint64_t named_in_life = 0;
    TrueTime named_at{};
    std::set<std::string> join_addresses{};
  };

  void ask_for_leader(NodeId node);
  std::string find_why_out(NodeId node, NodeId leader) const;
  Obstacle find_obstacle(NodeId node, NodeId leader) const;
  void learn_addresses(NodeId node);
  void judge(NodeId node);

  ManagedScene& scene_;
  GenerationRule& generations_;
  std::vector<Seen> seen_;
  std::optional<std::tuple<NodeId, core::raft::Term, std::size_t>> leadership_;  // with the count of generations
  TrueTime calm_since_{};
};

}  // namespace simulator
