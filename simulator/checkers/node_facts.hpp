// FACTS: a client first registers as what its machine and its configuration say. It keeps its ID, unless the scenario
// takes its data away or copies it.
#pragma once

#include <map>
#include <string>

#include "simulator/checkers/checker.hpp"
#include "simulator/cluster/cluster.hpp"

namespace simulator::checkers {

class NodeFacts final : public Checker {
 public:
  NodeFacts(const Cluster& cluster, const Scenario& scenario);
  std::string_view invariant() const override { return "FACTS"; }
  std::optional<std::string> committed(const Commit& commit) override;

 private:
  const Cluster& cluster_;
  bool keeps_data_;                         // the scenario takes no client's data away
  bool keeps_settings_;                     // it upgrades no agent
  std::map<std::string, std::string> ids_;  // by name
};

}  // namespace simulator::checkers
