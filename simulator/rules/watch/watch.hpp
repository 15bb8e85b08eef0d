// Runs every rule of the table (simulator/rules/table.hpp) on a simulated cluster, and counts its coverage points.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/command_points.hpp"
#include "simulator/rules/coverage/event_points.hpp"
#include "simulator/rules/coverage/server_points.hpp"
#include "simulator/rules/health.hpp"
#include "simulator/rules/raft/durable_log.hpp"
#include "simulator/rules/rule_set.hpp"
#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"

namespace simulator::checkers {

class PromiseWatch;
struct RuleSetup;

class Watch final : public io_sim::Watcher {
 public:
  /// `faults` is kept by who carries the scenario out.
  Watch(Cluster& cluster, const Scenario& scenario, const FaultTimes& faults);
  ~Watch() override;

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void launching(NodeId node, TrueTime at, const io_sim::Launch& launch) override;
  void signalled(NodeId node, TrueTime at, const core::world::TaskKey& key, std::int32_t signal) override;
  void task_ended(NodeId node, TrueTime at, const io_sim::HostTask& task) override;
  /// Visitors use the first region.
  void visit_failed(const FailedVisit& visit);

  /// The first thing that fell; later ones may only follow from it.
  const std::optional<Violation>& violation() const { return violation_; }
  const coverage::Coverage& coverage() const { return coverage_; }
  /// Of the servers.
  const Health& health() const { return health_; }
  /// Returns what has not yet recovered from the faults. See RunEnd for `written`.
  std::vector<Violation> at_end(const std::vector<bool>& written);
  /// Returns a failure that its rule has kept back so that other rules could report its cause.
  std::optional<Violation> after_all();
  /// The job rules of a region.
  PromiseWatch& jobs(std::size_t region = 0) const { return *jobs_[region]; }

  /// Told of each command that is seen committed for the first time, by whatever event is being handled.
  std::function<void(const Commit&)> on_command;
  /// Told of the state with which a generation of a managed cluster begins.
  std::function<void(const core::state::State&)> on_generation;

 private:
  // What the checkers read, in brief: while it stays, nothing is to be checked.
  struct Brief {
    std::uint64_t life = 0;
    core::raft::Term term;
    bool leads = false;
    core::raft::Role role = core::raft::Role::follower;
    bool voted = false;
    bool hard_state_durable = false;
    core::raft::Index last;
    core::raft::Term last_term;
    core::raft::Index commit;
    core::raft::Index durable;
    std::uint64_t applied = 0;
    std::uint64_t matches = 0;  // of a leader's followers, in sum
    bool next_fits = true;      // and each is sent what comes after them
    std::uint64_t guesses = 0;  // what those are sent next of whom nothing is known, in sum
    TrueTime handed_over;
    friend bool operator==(const Brief&, const Brief&) = default;
  };
  RuleSetup setup_of(std::size_t region);
  void begin_generation(const core::server::Server& founder);
  Brief brief(NodeId node, const core::server::Server& server) const;
  void look_around(TrueTime at);
  void note_hand_over(NodeId node, TrueTime at, const core::world::Effects& effects);
  void committed(const Commit& commit);
  /// Calls a hook of the rules that see `node`, or of all rules if there is no node.
  template <class Result, class View>
  void ask(Hook hook, Result (Rule::*call)(const View&), const View& view, std::optional<NodeId> node);
  void note(std::string_view name, std::optional<NodeId> node, std::string what);
  void note(std::string_view name, std::optional<NodeId> node, Violation violation);
  void look_at_server(NodeId node, TrueTime at, const core::world::Event& event);
  void look_at_jobs();
  void note_job_rules(std::optional<NodeId> node, std::size_t region);

  Cluster& cluster_;
  const Scenario& scenario_;
  const FaultTimes& faults_;
  std::size_t generations_ = 0;  // of a managed cluster: how many the rules have been told of
  Health health_;
  DurableLogs disk_logs_;
  std::vector<RuleSet> of_regions_;                  // Scope::region
  RuleSet of_all_;                                   // Scope::cluster
  std::vector<std::unique_ptr<PromiseWatch>> jobs_;  // Scope::jobs
  TrueTime next_round_;
  std::vector<HandOver> hand_overs_;  // by server: its last
  struct Disk {
    std::string id;  // of the server that it holds
    std::uint64_t number = 0;
  };
  std::vector<Disk> disks_;
  std::vector<Brief> briefs_;
  std::optional<Violation> violation_;
  coverage::Coverage coverage_;
  coverage::ServerPoints server_points_;
  coverage::CommandPoints command_points_;
  coverage::EventPoints event_points_;
  std::vector<core::state::State> known_;  // of each region: the newest that any of its servers had before this event
};

}  // namespace simulator::checkers
