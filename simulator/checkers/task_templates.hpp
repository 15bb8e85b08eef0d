// TEMPLATES: the files of a running task follow their inputs, and each change is acted on once.
//
// - A template that reads nothing but Consul's keys says what they say, once they have been left alone for its wait.
//   A key that is deleted keeps its last value.
// - After a file has changed on the host, its task is restarted or signalled as the change mode says, also across
//   restarts of the agent.
// - No restart or signal is blamed on a template whose file has not changed. An agent that restarts may repeat one.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/model/task.hpp"
#include "simulator/checkers/checker.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

class TaskTemplates {
 public:
  TaskTemplates(const Cluster& cluster, coverage::Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}

  /// After each event of a client. Time limits count from the last call with `has_faults`.
  std::optional<Violation> saw(NodeId node, TrueTime at, const core::world::Effects& effects, bool has_faults);
  void signalled(NodeId node, TrueTime at, const core::world::TaskKey& key);

 private:
  using Keys = std::map<std::string, std::string>;
  struct File {
    core::model::Template spec;
    core::Duration time_to_end{};       // that its task may take when it is restarted
    std::string sent{};                 // by the agent, last
    std::optional<std::string> text{};  // on the host
    std::uint64_t run = 0;              // of its task; 0: none
    std::uint64_t life = 0;             // of the agent
    std::uint64_t written_in_life = 0;
    std::optional<TrueTime> untold_since{};  // it has changed during this run
    bool has_changed = false;                // ever
    bool allows_action = false;

    std::optional<std::uint64_t> key_changes{};  // when `expected` was made
    std::optional<std::string> expected{};       // nothing: it cannot be known
    Keys keys{};                                 // that `expected` was made of
    bool was_right = false;                      // since then
    bool uses_deleted_key = false;
    TrueTime expected_since{};
  };
  using FileKey = std::pair<core::world::TaskKey, std::string>;  // with the path in the allocation's folder
  struct Node {
    std::map<FileKey, File> files;
    TrueTime calm_since{};
  };

  void note_write(NodeId node, const core::world::WriteTaskFile& write);
  std::optional<std::string> note_action(NodeId node, const core::world::Logged& logged);
  void look_at_host(NodeId node, TrueTime at, const FileKey& key, File& file);
  void follow_keys(TrueTime at, File& file) const;
  std::optional<std::string> overdue(NodeId node, TrueTime at, File& file);

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::map<NodeId, Node> nodes_;  // those that have written a template
};

}  // namespace simulator::checkers
