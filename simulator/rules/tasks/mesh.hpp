// MESH applies when Consul has Connect and ACLs enabled:
// - A task starts only after its own token and the tokens of its group's services exist. A proxy starts with a
//   bootstrap file that has its service and that service's token. A gateway starts after its configuration entry
//   exists.
// - A running Connect task in an isolated network has its Consul socket, even after an agent restart.
// - A service or task uses one token for the life of its allocation. The token is not logged out while it is running.
// - At the end, no token or socket of a terminal allocation remains. LISTED and CATALOG check the same for sidecars.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator::checkers {

/// Checks a task start and returns the violation, if any.
std::optional<std::string> wrong_mesh_start(const Cluster& cluster, NodeId node, const core::model::Allocation& alloc,
                                            const io_sim::Launch& launch, coverage::Coverage& coverage);
/// Returns the leaked tokens and sockets. Each string completes the message "NODE still has ...".
std::vector<std::string> mesh_leftovers(const Cluster& cluster, NodeId node, const core::state::State& state);

class Mesh final : public Checker {
 public:
  Mesh(std::size_t region, coverage::Coverage& coverage) : region_(region), coverage_(coverage) {}
  std::string_view invariant() const override { return "MESH"; }
  std::optional<std::string> at_intervals(const Round& round) override;
  std::optional<Violation> task_launching(const TaskLaunch& start) override;

 private:
  std::optional<std::string> look_at_tokens(const Cluster& cluster, NodeId node);

  std::size_t region_;
  coverage::Coverage& coverage_;
};

}  // namespace simulator::checkers
