// What the rules of a simulated cluster are constructed from. Everything that it refers to outlives the rules.
#pragma once

#include <functional>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/jobs/past.hpp"
#include "simulator/rules/raft/durable_log.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::checkers {

class History;
class KnownServing;

struct RuleSetup {
  Cluster* cluster;
  const Scenario* scenario;
  std::size_t region;
  std::size_t servers;  // in all regions, so that a server has the same number in every rule
  const Health* health;
  const DurableLogs* disks;
  simulator::coverage::Coverage* coverage;
  std::function<void(const Commit&)> on_commit;
  const History* history = nullptr;               // set by the row SMSAFE for the rows after it
  const KnownServing* known_serving = nullptr;    // of the region
  const core::state::State* committed = nullptr;  // the region's state after its newest committed command
  const promises::Past* past = nullptr;
  core::raft::SnapshotMeta first_snapshot{};  // with which the history begins, if an operator has founded it
};

}  // namespace simulator::checkers
