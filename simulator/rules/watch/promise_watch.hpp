// Connects the job rules (rules/jobs) to one region of a simulated cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/jobs/promises.hpp"
#include "simulator/rules/tasks/known_serving.hpp"
#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"

namespace simulator::checkers {

/// Passes commits, requests and process events to the job rules. Watch owns one for each region.
class PromiseWatch final : public io_sim::Watcher, private promises::Hosts {
 public:
  PromiseWatch(Cluster& cluster, const Scenario& scenario, const FaultTimes& faults, std::size_t region = 0);

  /// Calls look() every few seconds from now on. Only for use without a Watch.
  void begin();
  /// Runs the periodic checks.
  void look();
  /// Runs the liveness checks now, and returns the pending work.
  std::vector<Violation> pending();
  /// Call if the agents' wall clocks were set to another date.
  void set_wall(core::WallTime now) { wall_offset_ += now - wall(); }
  /// Call when an operator has founded or recovered a managed cluster with this state.
  void begin_generation(const core::state::State& state);
  /// Call for each committed command. `commit.command` must not be null.
  void committed(const Commit& commit);
  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void launching(NodeId node, TrueTime at, const io_sim::Launch& launch) override;
  void signalled(NodeId node, TrueTime at, const core::world::TaskKey& key, std::int32_t signal) override;
  void task_ended(NodeId node, TrueTime at, const io_sim::HostTask& task) override;

  promises::Promises& promises() { return promises_; }
  const KnownServing& known_serving() const { return known_serving_; }
  core::WallTime wall() const;
  bool has_seen_a_placement() const { return promises_.state().table_index(core::state::Table::allocs) > 0; }

 private:
  bool is_foreign(const core::model::Node& node) const override;
  bool works(const core::model::Node& node) const override;
  std::optional<std::vector<promises::Process>> processes() const override;
  std::vector<promises::Process> processes_on(std::uint32_t host) const override;
  std::vector<promises::Process> processes_of(const std::string& alloc_id) const override;
  std::optional<Leader> leader() const override;
  std::optional<bool> serves(const core::model::Allocation& alloc) const override;
  PluginFaults plugin_faults(const core::model::Allocation& alloc) const override;
  void asked(const std::string& target);
  bool has_stayed_calm();
  bool follows_another_state(NodeId node) const;
  promises::Process process_of(NodeId node, const core::world::TaskKey& key) const;

  Cluster& cluster_;
  const FaultTimes& faults_;
  const std::size_t region_;
  promises::Promises promises_;
  KnownServing known_serving_;
  core::Duration wall_offset_{};
  core::server::Origin origin_ = core::server::empty_origin;   // of the state in `promises_`
  std::set<NodeId> used_hosts_;                                // those that have started a task
  std::set<std::pair<std::string, NodeId>> alloc_hosts_;       // the same, by allocation ID
  std::optional<std::pair<NodeId, core::raft::Term>> leader_;  // the leader and its term at the last check
  // The newest forced garbage collection: the agent, its life, and the request.
  std::optional<std::tuple<NodeId, std::uint64_t, core::world::RequestId>> collection_;
};

}  // namespace simulator::checkers
