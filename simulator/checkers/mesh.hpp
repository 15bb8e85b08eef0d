// MESH, where Consul has Connect and ACLs:
// - No task starts before the tokens of its group's services are there, nor without its own. No proxy starts without a
//   bootstrap file for its own service and with that service's token, nor a gateway before its configuration entry.
// - A task of Connect in a network of its own has its socket to Consul while it runs, also after the agent's restart.
// - A service or a task uses one token for the life of its allocation, and that is not logged out while it runs.
// - In the end no token and no socket of an ended allocation is left. LISTED and CATALOG say the same of sidecars.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/checkers/checker.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

/// What is wrong with a start.
std::optional<std::string> wrong_mesh_start(const Cluster& cluster, NodeId node, const core::model::Allocation& alloc,
                                            const io_sim::Launch& launch, coverage::Coverage& coverage);
/// Each completes "NODE still has ...".
std::vector<std::string> mesh_leftovers(const Cluster& cluster, NodeId node, const core::state::State& state);

class Mesh final : public Checker {
 public:
  Mesh(std::size_t region, coverage::Coverage& coverage) : region_(region), coverage_(coverage) {}
  std::string_view invariant() const override { return "MESH"; }
  std::optional<std::string> at_intervals(const Round& round) override;

 private:
  std::optional<std::string> look_at_tokens(const Cluster& cluster, NodeId node);

  std::size_t region_;
  coverage::Coverage& coverage_;
};

}  // namespace simulator::checkers
