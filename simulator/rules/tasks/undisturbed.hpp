// UNDISTURBED: a running task's files are rewritten only if its job or inputs change. An agent restart or a new token
// does not justify a write. TEMPLATES checks that a template restarts or signals a task only after a write.
//
// - No file is rewritten with the same contents.
// - A template is not rewritten if it sets `once` or reads only inputs that trigger no render: the clock, random
//   numbers, a long-lived certificate, unchanged Consul keys, and a lease while the task has its first Vault token.
//
// A task is no longer checked after the host fails to write one of its files.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "core/model/task.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator::checkers {

class Undisturbed : public Rule {
 public:
  Undisturbed(const Cluster& cluster, coverage::Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}

  /// Call after each client event.
  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Event& event,
                               const core::world::Effects& effects);

  using Rule::saw;
  std::optional<Violation> client_handled(const Handled& step) override {
    return saw(step.node, step.at, step.event, step.effects);
  }

 private:
  struct Task {
    std::set<std::string> vault_tokens;
    // Identifies the agent process that last wrote a file while the task was not running. Changes on restart.
    std::uint64_t life = 0;
    bool has_failed_write = false;
  };

  bool is_constant(const core::model::Template& spec, const Task& task) const;
  std::optional<std::string> judge(NodeId node, const core::world::WriteTaskFile& write);

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::map<core::world::TaskKey, Task> tasks_;
  std::map<std::pair<NodeId, core::world::WorkToken>, core::world::TaskKey> open_writes_;
};

}  // namespace simulator::checkers
