// SECRETS: a task receives the values of its `secret` blocks, and the values do not leak.
//
// - An `env` variable set to "${secret.NAME.password}" holds the provider's password at each start.
// - No variable contains a password unless the `env` block references a secret in it.
// - No task file is written with an unresolved secret reference, even after an agent restart.
// - No password appears on the client's disk or in its log, which includes all task events.
//
// Only tasks that use the "sim" provider are checked, because the rules depend on how their jobs are written: passwords
// in Nomad variables start with io_sim::secret_mark, and no service references a password.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskSecrets : public Rule {
 public:
  TaskSecrets(const Cluster& cluster, coverage::Coverage& coverage);

  /// Call after each client event.
  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Effects& effects);
  std::optional<Violation> launching(NodeId node, TrueTime at, const core::model::Allocation& alloc,
                                     const io_sim::Launch& launch);

  using Rule::saw;
  std::optional<Violation> client_handled(const Handled& step) override {
    return saw(step.node, step.at, step.effects);
  }
  std::optional<Violation> task_launching(const TaskLaunch& start) override {
    return start.alloc == nullptr ? std::nullopt : launching(start.node, start.at, *start.alloc, start.launch);
  }

 private:
  Violation violation(NodeId node, TrueTime at, const std::string& what) const;

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::vector<bool> has_secrets_;  // whether each node has run the "sim" provider; if so, its writes are scanned
};

}  // namespace simulator::checkers
