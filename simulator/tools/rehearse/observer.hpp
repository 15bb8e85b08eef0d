// Observes a rehearsal: serving instances, placements, placement failures and leadership.
//
// The observer reads task states directly from the hosts, so an instance on a failed machine counts as down before any
// server detects the failure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/tools/rehearse/departures.hpp"
#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/replica.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::rehearse {

class Observer final : public io_sim::Watcher {
 public:
  /// Starts observing at the current time. The cluster must have a leader.
  Observer(const Cluster& cluster, const Replica& replica);

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void task_ended(NodeId node, TrueTime, const io_sim::HostTask&) override { hosts_[node].changed = true; }
  void committed(const core::state::Command& command) { committed(command, state_); }
  /// `state` has the command applied. Unlike that of the last look, it has the jobs that were just submitted.
  void committed(const core::state::Command& command, const core::state::State& state);
  /// Samples the cluster's state. Call this at short intervals, because the interval determines the precision of the
  /// reported times.
  void look();

  /// The state of the most recent leader.
  const core::state::State& state() const { return state_; }
  /// Returns the outcome so far, including the groups that were not affected.
  Outcome outcome() const { return outcome(departures()); }
  Outcome outcome(const std::vector<Departure>& departures) const;
  std::vector<Departure> departures() const;
  /// The shortest time from the loss of a node until the servers gave it up, if they gave any up.
  std::optional<Duration> fastest_detection() const { return fastest_detection_; }
  bool variables_changed() const { return state_.table_index(core::state::Table::variables) > first_index_; }

 private:
  struct Group {
    GroupOutcome seen;
    std::int32_t highest = 0;
    std::int32_t queued_before = 0;
    bool is_wanted = false;  // its job is not stopped
    bool has_service = false;
    double failing = 0;  // the share of a visitor's requests, at the last look
  };
  struct Host {
    bool changed = true;
    bool given_up = false;  // the servers no longer consider the node ready
    std::uint64_t life = 0;
    std::optional<Duration> out_since;  // its agent is down or cut off
    std::optional<Departure::Cause> worst_outage;
    std::map<std::string, Group*> up;  // keyed by allocation ID
  };

  Group& group_of(const GroupKey& key);
  bool has_lost_instances_in_a_shift(const GroupOutcome& growing) const;
  void look_at_leader();
  void look_at_jobs();
  void look_at_nodes();
  void look_at_host(NodeId node);
  void look_at_system_jobs(bool hosts_changed);
  void look_at_requests(Group& group, Duration passed, bool has_changed) const;
  bool is_up(NodeId node, const model::Allocation& alloc) const;
  void count_lost(std::map<GroupKey, Group>& groups) const;
  void count_restarts(std::map<GroupKey, Group>& groups) const;
  void add_moves(Outcome& out) const;
  void add_node_lines(Outcome& out) const;
  Duration elapsed() const { return cluster_.world().now() - began_; }

  const Cluster& cluster_;
  const Replica& replica_;
  const TrueTime began_;
  TrueTime looked_;
  core::WallTime began_wall_;
  core::state::State state_;
  std::uint64_t first_index_ = 0;
  std::uint64_t jobs_index_ = 0;
  std::uint64_t nodes_index_ = 0;
  std::uint64_t allocs_index_ = 0;
  std::optional<NodeId> leader_;
  Duration leaderless_for_{};
  std::vector<Host> hosts_;                     // indexed by node
  std::map<std::string, NodeId> host_numbers_;  // by node ID
  std::optional<Duration> fastest_detection_;
  std::map<GroupKey, Group> groups_;
  std::vector<Original> originals_;                        // all allocations that were to run at the start
  std::set<std::string> down_before_;                      // the IDs of those that were not up
  std::vector<std::pair<NodeId, std::string>> up_before_;  // allocations that were up at the start
  std::map<std::string, Duration> first_up_;               // when each new allocation first came up
  std::vector<Line> lines_;
  struct NodeChange {
    Duration first{};
    Duration last{};
    std::vector<std::string> names;
  };
  std::map<std::string, NodeChange> node_changes_;  // keyed by event text
  std::set<std::string> registered_;                // nodes that registered again
};

}  // namespace simulator::rehearse
