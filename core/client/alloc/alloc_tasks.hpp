// The tasks of one allocation and their lifecycle dependencies (lifecycle.hpp): start order, kill order, and which task
// exits stop the group.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/client/task/task.hpp"

namespace core::client {

class AllocTasks {
 public:
  /// `stored` is null for a new allocation. There are no tasks if the placement has no group.
  AllocTasks(Turn& turn, const Facilities& facilities, const Placement& placement, const GroupNetwork& network,
             const StoredTasks* stored);

  std::map<std::string, Task>& all() { return tasks_; }
  const std::map<std::string, Task>& all() const { return tasks_; }
  Task* find(const std::string& name);

  /// Adds an event to every task that has not ended.
  void note(Turn& turn, const model::TaskEvent& event);
  /// Fails every task that has not ended. Requires that no task has a process.
  void fail_setup(Turn& turn, const std::string& why);
  /// Handles a lost group network, which can be recreated only when no task uses it. Restarts the running tasks as soon
  /// as one task waits for the network, or immediately if `at_once` is set.
  void leave_lost_network(Turn& turn, bool at_once);
  /// Starts the tasks that are next in lifecycle order and whose driver is fingerprinted. If `is_stopping`, starts only
  /// poststop tasks. Returns true if any task changed.
  bool start_next(Turn& turn, bool is_stopping);
  /// Returns true if the group must stop because a task failed, the leader died or the main tasks ended. Adds an event
  /// with the reason to the remaining tasks.
  bool note_reason_to_stop(Turn& turn);
  /// Kills the next tasks in kill order once all earlier ones have ended. Returns true if any task changed.
  bool kill_next(Turn& turn, bool poststop_too, TaskRunner::KillRequested request);

  /// Returns the TaskPlace used to resolve group-level settings, such as group services. Requires at least one task.
  TaskPlace place_of_group() const { return group_place(tasks_.begin()->second.place()); }
  bool have_ended() const;
  bool has_any_started() const;
  bool is_any_running() const;
  /// True if a running main task is about to be signalled, or the group restarts. `group_stops` applies to all tasks.
  bool is_main_task_stopping(bool group_stops) const;
  bool are_idle() const;
  bool have_changes() const;
  /// Sets the task states and the client status of `alloc`.
  void sum_up(model::Allocation& alloc) const;

  // For programs of release 0.3.0; defined in simulator/package/released.
  bool kill_next(Turn& turn, bool poststop_too, bool skip_delay);

 private:
  bool may_start(const Task& task, bool is_stopping) const;
  /// Returns an error if a group service has no usable address. Always returns nullopt once a task has started.
  std::optional<std::string> service_without_address() const;

  const Facilities& facilities_;
  const Placement& placement_;
  std::map<std::string, Task> tasks_;
};

}  // namespace core::client
