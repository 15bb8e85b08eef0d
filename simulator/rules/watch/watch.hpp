// All checkers at work: looks at a server after each of its events, when something that a checker reads has changed.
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
#include "simulator/rules/gossip/rate.hpp"
#include "simulator/rules/health.hpp"
#include "simulator/rules/raft/durable_log.hpp"
#include "simulator/rules/raft/history.hpp"
#include "simulator/rules/tasks/single_writer.hpp"
#include "simulator/rules/tasks/task_checks.hpp"
#include "simulator/rules/tasks/task_secrets.hpp"
#include "simulator/rules/tasks/task_starts.hpp"
#include "simulator/rules/tasks/task_templates.hpp"
#include "simulator/rules/tasks/task_volumes.hpp"
#include "simulator/rules/tasks/undisturbed.hpp"
#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"

namespace simulator::checkers {

class Watch final : public io_sim::Watcher {
 public:
  /// `faults` is kept by who carries the scenario out.
  Watch(Cluster& cluster, const Scenario& scenario, const FaultTimes& faults);
  ~Watch() override;

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void launching(NodeId node, TrueTime at, const io_sim::Launch& launch) override;
  void signalled(NodeId node, TrueTime at, const core::world::TaskKey& key, std::int32_t signal) override;
  void task_ended(NodeId node, TrueTime at, const io_sim::HostTask& task) override;

  /// The first thing that fell; later ones may only follow from it.
  const std::optional<Violation>& violation() const { return violation_; }
  const coverage::Coverage& coverage() const { return coverage_; }
  /// Of the servers.
  const Health& health() const { return health_; }

  /// Told of each command that is seen committed for the first time, by whatever event is being handled.
  std::function<void(const Commit&)> on_command;

 private:
  using Checkers = std::vector<std::unique_ptr<Checker>>;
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
  Brief brief(NodeId node, const core::server::Server& server) const;
  void look_around(TrueTime at);
  void note_hand_over(NodeId node, TrueTime at, const core::world::Effects& effects);
  void committed(const Commit& commit);
  template <class Ask>
  void ask(const Checkers& checkers, TrueTime at, std::optional<NodeId> node, Ask ask);
  void fell(std::string_view invariant, TrueTime at, std::string what, std::optional<NodeId> node);

  Checkers of_region(std::size_t region, const Scenario& scenario);

  Cluster& cluster_;
  const FaultTimes& faults_;
  Health health_;
  DurableLogs disk_logs_;
  TaskStarts task_starts_;
  TaskTemplates task_templates_;
  TaskSecrets task_secrets_;
  Undisturbed undisturbed_;
  TaskVolumes task_volumes_;
  SingleWriter single_writer_;
  TaskChecks task_checks_;
  std::vector<Checkers> of_regions_;  // each is a peer set of its own
  Checkers of_all_;                   // of who is together with whom, and of the one pool of gossip
  Rate* rate_ = nullptr;              // one of those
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
