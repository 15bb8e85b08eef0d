// What must be so when a client has a task started. Looked at whenever a host starts a process or a container.
//
// STEPS: each artifact of the task has been fetched, and each template written; every file that was written for it is
// still there.
// PORTS: no other allocation runs on the node with one of its ports.
// ORDER: prestart tasks have ended well, or run beside it; poststart tasks find the main ones started, poststop tasks
// nobody running.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/checkers/checker.hpp"
#include "simulator/cluster/cluster.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskStarts {
 public:
  TaskStarts(const Cluster& cluster, coverage::Coverage& coverage)
      : cluster_(cluster), coverage_(coverage), nodes_(cluster.size()) {}

  void saw(NodeId node, const core::world::Event& event, const core::world::Effects& effects);
  /// What is wrong with a start. `alloc` is null when no agent knows it.
  std::optional<Violation> launching(NodeId node, TrueTime at, const core::model::Allocation* alloc,
                                     const io_sim::Launch& launch);
  void ended(NodeId node, const io_sim::HostTask& task);

 private:
  using Asked =
      std::map<std::pair<std::uint64_t, core::world::WorkToken>, std::pair<core::world::TaskKey, std::string>>;
  struct Node {
    Asked asked;                                                  // by life of the agent and number
    std::map<core::world::TaskKey, std::set<std::string>> there;  // what is in the task's folders, by where it went
    // Over all that the host forgets when it loses power.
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
