// After each client event, runs the service checkers on all of that client's allocations: CHECKS (check_restarts.hpp),
// HEALTHY (check_verdicts.hpp) and LISTED (listings.hpp).
#pragma once

#include <map>
#include <optional>
#include <string>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/tasks/check_restarts.hpp"
#include "simulator/rules/tasks/check_verdicts.hpp"
#include "simulator/rules/tasks/listings.hpp"

namespace simulator::checkers {

class TaskChecks : public Rule {
 public:
  /// Set `on` if service checks can fail in this run or its clients use Consul.
  TaskChecks(Cluster& cluster, coverage::Coverage& coverage, bool on)
      : cluster_(cluster), coverage_(coverage), on_(on) {}

  std::optional<Violation> look(NodeId node, TrueTime at);
  std::optional<Violation> signalled(NodeId node, TrueTime at, const core::world::TaskKey& key);

  using Rule::signalled;
  std::optional<Violation> client_handled(const Handled& step) override { return look(step.node, step.at); }
  std::optional<Violation> task_signalled(const TaskSignal& signal) override {
    return signalled(signal.node, signal.at, signal.key);
  }

 private:
  struct OfAlloc {
    CheckRestarts restarts;
    CheckVerdicts verdicts;
    Listings listings;
  };
  struct OfNode {
    TrueTime agent_calm;
    TrueTime consul_calm;
    std::uint64_t consul_life = 0;
    std::map<std::string, OfAlloc> allocs;
  };

  void note_faults(NodeId node, TrueTime at);
  std::optional<AllocSight> sight_of(NodeId node, TrueTime at, const core::model::Allocation* alloc);
  Violation violation(const char* invariant, NodeId node, TrueTime at, const std::string& wrong) const;

  Cluster& cluster_;
  coverage::Coverage& coverage_;
  bool on_;
  std::map<NodeId, OfNode> nodes_;
};

}  // namespace simulator::checkers
