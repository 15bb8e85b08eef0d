// Watches a story: which instances are up, what is placed, what finds no room, and who leads.
//
// Whether a task runs is read from the hosts, so an instance on a dead machine is down before any server knows it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/cluster/cluster.hpp"
#include "simulator/rehearse/outcome.hpp"
#include "simulator/rehearse/replica.hpp"

namespace simulator::rehearse {

class Observer final : public io_sim::Watcher {
 public:
  /// The story begins now. There must be a leader.
  Observer(const Cluster& cluster, const Replica& replica);

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void task_ended(NodeId node, TrueTime, const io_sim::HostTask&) override { hosts_[node].changed = true; }
  void committed(const core::state::Command& command);
  /// To be called at short intervals: times are as exact as these.
  void look();

  /// Of the last leader.
  const core::state::State& state() const { return state_; }
  /// With all groups, also those that were not affected.
  Outcome outcome() const;

 private:
  struct Group {
    GroupOutcome seen;
    std::int32_t highest = 0;
    std::int32_t queued_before = 0;
  };
  struct Host {
    bool changed = true;
    bool given_up = false;  // by the servers
    std::uint64_t life = 0;
    std::map<std::string, Group*> up;  // by allocation
  };

  Group& group_of(const GroupKey& key);
  void look_at_leader();
  void look_at_jobs();
  void look_at_nodes();
  void look_at_host(NodeId node);
  bool is_up(NodeId node, const model::Allocation& alloc) const;
  void count_lost(std::map<GroupKey, Group>& groups) const;
  void add_moves(Outcome& out) const;
  void add_node_lines(Outcome& out) const;
  Duration elapsed() const { return cluster_.world().now() - began_; }

  const Cluster& cluster_;
  const Replica& replica_;
  const TrueTime began_;
  TrueTime looked_;
  core::state::State state_;
  std::uint64_t first_index_ = 0;
  std::uint64_t jobs_index_ = 0;
  std::uint64_t nodes_index_ = 0;
  std::optional<NodeId> leader_;
  Duration leaderless_for_{};
  std::vector<Host> hosts_;  // by node
  std::map<GroupKey, Group> groups_;
  std::vector<std::pair<NodeId, std::string>> up_before_;  // allocations
  std::map<std::string, Duration> first_up_;               // of those placed since
  std::vector<Line> lines_;
  struct NodeChange {
    Duration first{};
    Duration last{};
    std::vector<std::string> names;
  };
  std::map<std::string, NodeChange> node_changes_;  // by what happened
  std::set<std::string> registered_;                // nodes that registered again
};

}  // namespace simulator::rehearse
