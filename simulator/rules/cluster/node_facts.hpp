// FACTS: a client's first registration matches its machine and configuration. The client keeps its node ID unless the
// scenario deletes or copies its data.
#pragma once

#include <map>
#include <string>

#include "simulator/rules/checker.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

class NodeFacts final : public Checker {
 public:
  NodeFacts(const Cluster& cluster, const Scenario& scenario);
  std::string_view invariant() const override { return "FACTS"; }
  std::optional<std::string> committed(const Commit& commit) override;

 private:
  const Cluster& cluster_;
  bool keeps_data_;                         // the scenario never deletes client data
  bool keeps_settings_;                     // the scenario never upgrades an agent
  std::map<std::string, std::string> ids_;  // node name to node ID
};

}  // namespace simulator::checkers
