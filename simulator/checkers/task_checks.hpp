// CHECKS: a task whose service fails its checks is started again in time, if its job says so; and no healthy one is.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "simulator/checkers/checker.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskChecks {
 public:
  /// `on`: tasks of this run may turn unhealthy.
  TaskChecks(const Cluster& cluster, coverage::Coverage& coverage, bool on)
      : cluster_(cluster), coverage_(coverage), on_(on) {}

  std::optional<Violation> look(NodeId node, TrueTime at) const;
  std::optional<Violation> signalled(NodeId node, TrueTime at, const core::world::TaskKey& key);

 private:
  std::optional<Violation> violation(NodeId node, TrueTime at, const std::optional<std::string>& wrong) const;
  std::optional<std::string> told_to_end(NodeId node, TrueTime at, const core::world::TaskKey& key);
  std::optional<std::string> overdue(NodeId node, TrueTime at) const;

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  bool on_;
  // The run of each task that was last told to end: one that is told so ends.
  std::map<NodeId, std::map<core::world::TaskKey, std::uint64_t>> told_;
};

}  // namespace simulator::checkers
