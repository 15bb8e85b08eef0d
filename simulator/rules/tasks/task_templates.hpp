// TEMPLATES: a running task's rendered files track their inputs, and each change triggers the change mode once.
//
// - A template that reads only Consul keys shows their values once they have been stable for its wait time. A deleted
//   key keeps its last value.
// - After a file changes on the host, its task is restarted or signalled according to the change mode, even across
//   agent restarts.
// - A template whose file has not changed causes no restart or signal. A restarted agent may repeat the last one.
// - A template with `max_parallel` restarts its task only in a turn that the leader has given for this run.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/model/task.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskTemplates : public Rule {
 public:
  TaskTemplates(const Cluster& cluster, coverage::Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}

  /// Call after each client event. A call with `has_faults` set restarts the time limits.
  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Effects& effects, bool has_faults);
  void signalled(NodeId node, TrueTime at, const core::world::TaskKey& key);

  using Rule::saw;
  using Rule::signalled;
  std::optional<Violation> client_handled(const Handled& step) override {
    return saw(step.node, step.at, step.effects, step.has_faults);
  }
  std::optional<Violation> task_signalled(const TaskSignal& signal) override {
    signalled(signal.node, signal.at, signal.key);
    return std::nullopt;
  }

 private:
  using Keys = std::map<std::string, std::string>;
  struct File {
    core::model::Template spec;
    core::Duration time_to_end{};       // how long the task may take to stop for a restart
    std::string sent{};                 // contents of the agent's last write
    std::optional<std::string> text{};  // contents on the host
    std::uint64_t run = 0;              // the task's run number; 0 if none
    std::uint64_t life = 0;             // identifies the agent process; changes on restart
    std::uint64_t written_in_life = 0;
    // When the file changed, if the running task has not yet been restarted or signalled for that change.
    std::optional<TrueTime> untold_since{};
    bool has_changed = false;  // whether the file has ever changed
    bool allows_action = false;

    // The number of Consul key changes at the time `expected` was rendered.
    std::optional<std::uint64_t> key_changes{};
    std::optional<std::string> expected{};  // the correct contents, or nullopt if unknown
    Keys keys{};                            // the keys that `expected` was rendered from
    bool was_right = false;                 // whether the file has matched `expected`
    bool uses_deleted_key = false;
    TrueTime expected_since{};
    bool awaits_turn = false;
  };
  using FileKey = std::pair<core::world::TaskKey, std::string>;  // task, and path in the allocation directory
  struct Node {
    std::map<FileKey, File> files;
    TrueTime calm_since{};
  };

  void note_write(NodeId node, const core::world::WriteTaskFile& write);
  std::optional<std::string> note_action(NodeId node, const core::world::Logged& logged);
  void look_at_host(NodeId node, TrueTime at, const FileKey& key, File& file);
  void follow_turn(NodeId node, TrueTime at, const core::world::TaskKey& key, File& file) const;
  void follow_keys(TrueTime at, File& file) const;
  std::optional<std::string> overdue(NodeId node, TrueTime at, File& file);

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::map<NodeId, Node> nodes_;  // nodes that have written a template
};

}  // namespace simulator::checkers
