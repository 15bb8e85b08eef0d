// VOLUMES: a task starts with all host and CSI volumes that it mounts. With a sticky disk, it gets the data of the
// previous allocation if that ran on the same node. Data is never moved away from a running task.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskVolumes : public Rule {
 public:
  TaskVolumes(const Cluster& cluster, coverage::Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}

  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Event& event,
                               const core::world::Effects& effects);
  std::optional<Violation> launching(NodeId node, TrueTime at, const io_sim::Launch& launch);

  using Rule::saw;
  std::optional<Violation> client_handled(const Handled& step) override {
    return saw(step.node, step.at, step.event, step.effects);
  }
  std::optional<Violation> task_launching(const TaskLaunch& start) override {
    return start.alloc == nullptr ? std::nullopt : launching(start.node, start.at, start.launch);
  }

 private:
  /// For each allocation, whether its directories still hold its data. False once another allocation has taken the
  /// data.
  using Folders = std::map<std::string, bool>;

  std::optional<std::string> moved(NodeId node, const core::world::MakeAllocDir& make);
  std::optional<std::string> started(NodeId node, const core::world::StartTask& start);

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::map<NodeId, Folders> folders_;
  // For each node, the data moves in progress, as a map from target allocation ID to source allocation ID.
  std::map<NodeId, std::map<std::string, std::string>> moves_;
};

}  // namespace simulator::checkers
