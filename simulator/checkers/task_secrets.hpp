// SECRETS: a task gets the values of its `secret` blocks, and they go nowhere else.
//
// - A variable of the `env` block that is "${secret.NAME.password}" has its provider's password at each start.
// - No variable has a password unless the `env` block names a secret in it.
// - No file is written for a task with such a reference in place of its value, also after a restart of the agent.
// - No password is in the client's log, which has all task events, or on its disk.
//
// Only tasks that use the provider "sim" are judged, because these rules rest on how their jobs are written: passwords
// in Nomad's variables begin with io_sim::secret_mark, and no service names a password.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/checkers/checker.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskSecrets {
 public:
  TaskSecrets(const Cluster& cluster, coverage::Coverage& coverage);

  /// After each event of a client.
  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Effects& effects);
  std::optional<Violation> launching(NodeId node, TrueTime at, const core::model::Allocation& alloc,
                                     const io_sim::Launch& launch);

 private:
  Violation violation(NodeId node, TrueTime at, const std::string& what) const;

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::vector<bool> has_secrets_;  // by node: it has run the provider "sim", so what it writes is searched
};

}  // namespace simulator::checkers
