// UNDISTURBED: nothing is written for a running task without a cause in its job or its inputs. A restart of the agent
// is no cause, and neither is a new token. TEMPLATES demands a written file for each restart and signal.
//
// - No file gets the bytes that it has already.
// - A template is not written if it has `once`, or reads only what never changes: the clock, random numbers, a
//   certificate that lasts, Consul's keys while none has changed, and a lease while the task has its first Vault token.
//
// A task is not judged after the host has failed to write one of its files.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "core/model/task.hpp"
#include "simulator/checkers/checker.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

class Undisturbed {
 public:
  Undisturbed(const Cluster& cluster, coverage::Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}

  /// After each event of a client.
  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Event& event,
                               const core::world::Effects& effects);

 private:
  struct Task {
    std::set<std::string> vault_tokens;
    std::uint64_t life = 0;  // of the agent, when it last wrote while the task did not run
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
