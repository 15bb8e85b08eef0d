// VOLUMES: a task starts with all host and CSI volumes that it mounts. Where the group's disk is sticky, it finds the
// data of the allocation before it, if that was on this node; and no data is taken from under a task that still runs.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/checkers/checker.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskVolumes {
 public:
  TaskVolumes(const Cluster& cluster, coverage::Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}

  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Event& event,
                               const core::world::Effects& effects);
  std::optional<Violation> launching(NodeId node, TrueTime at, const io_sim::Launch& launch);

 private:
  /// By allocation: have its folders on the node the data that it began with, or has another taken it over?
  using Folders = std::map<std::string, bool>;

  std::optional<std::string> moved(NodeId node, const core::world::MakeAllocDir& make);
  std::optional<std::string> started(NodeId node, const core::world::StartTask& start);

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::map<NodeId, Folders> folders_;
  std::map<NodeId, std::map<std::string, std::string>> moves_;  // under way: by allocation, whose data it takes over
};

}  // namespace simulator::checkers
