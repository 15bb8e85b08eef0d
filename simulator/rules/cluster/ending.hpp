// What must hold when all faults have stopped for a while: HEAL, VIEW, COUNT, ORPHAN, LEFTOVER, CATALOG, NETWORK,
// TOKEN.
#pragma once

#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

class Recovered final : public Rule {
 public:
  explicit Recovered(const Scenario& scenario) : scenario_(scenario) {}
  void at_end(const RunEnd& end, std::vector<Violation>& pending) override;

 private:
  const Scenario& scenario_;
};

/// What is not (yet) as it should be; empty when all is well. `written`: by region, whether a write went through after
/// the faults.
std::vector<Unwell> not_yet_well(const Cluster& cluster, const Scenario& scenario, const std::vector<bool>& written);

}  // namespace simulator::checkers
