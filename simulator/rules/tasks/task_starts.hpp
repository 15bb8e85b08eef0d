// Checks the preconditions of a task start whenever a host starts a process or container.
//
// STEPS: all of the task's artifacts were fetched and its templates written, and every written file still exists.
// PORTS: no other running allocation on the node uses one of its ports.
// ORDER: prestart tasks have succeeded, or run as sidecars. Poststart tasks start after the main tasks have started,
// and poststop tasks after the other tasks have stopped.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

class TaskStarts : public Rule {
 public:
  TaskStarts(const Cluster& cluster, coverage::Coverage& coverage)
      : cluster_(cluster), coverage_(coverage), nodes_(cluster.size()) {}

  void saw(NodeId node, const core::world::Event& event, const core::world::Effects& effects);
  /// Checks a task start and returns the violation, if any. `alloc` is null if no agent knows the allocation.
  std::optional<Violation> launching(NodeId node, TrueTime at, const core::model::Allocation* alloc,
                                     const io_sim::Launch& launch);
  void ended(NodeId node, const io_sim::HostTask& task);

  using Rule::ended;
  using Rule::saw;
  std::optional<Violation> client_handled(const Handled& step) override {
    saw(step.node, step.event, step.effects);
    return std::nullopt;
  }
  std::optional<Violation> task_launching(const TaskLaunch& start) override {
    return launching(start.node, start.at, start.alloc, start.launch);
  }
  void task_ended(const TaskEnd& end) override { ended(end.node, end.task); }

 private:
  using Asked =
      std::map<std::pair<std::uint64_t, core::world::WorkToken>, std::pair<core::world::TaskKey, std::string>>;
  struct Node {
    // Pending downloads and writes, keyed by the agent's process number, which changes on restart, and the request
    // token.
    Asked asked;
    std::map<core::world::TaskKey, std::set<std::string>> there;  // files in each task's directories, by destination
    // These sets survive a power loss, unlike the simulated host's own record of its tasks.
    std::set<core::world::TaskKey> started;
    std::set<core::world::TaskKey> ended_well;
  };
  using Tasks = std::map<core::world::TaskKey, io_sim::Host::Task>;

  void note(Node& node, std::uint64_t life, const core::world::Event& event);
  void note(Node& node, std::uint64_t life, const core::world::Effect& effect);
  static std::optional<std::string> out_of_order(const Node& node, const Tasks& tasks,
                                                 const core::model::Allocation& alloc,
                                                 const core::model::TaskGroup& group, const core::model::Task& task);
  std::optional<Violation> check(NodeId node, TrueTime at, const core::model::Allocation& alloc,
                                 const core::world::TaskKey& key);

  void note_order(const core::model::TaskGroup& group, const core::model::Task& task);

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::vector<Node> nodes_;
};

}  // namespace simulator::checkers
