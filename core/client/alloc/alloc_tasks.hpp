// The tasks of one allocation, and how they depend on each other (lifecycle.hpp): which may start, whose end stops the
// others, and in which order they are killed.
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

  /// Adds an event to the history of each that has not ended.
  void note(Turn& turn, const model::TaskEvent& event);
  /// All that have not ended fail. None may have a process.
  void fail_setup(Turn& turn, const std::string& why);
  /// The group's network is lost. It can be made again only while no task is in it, so as soon as one task waits for
  /// it, or `at_once`, those that still run are restarted.
  void leave_lost_network(Turn& turn, bool at_once);
  /// Lets those begin whose turn has come and whose driver is known; while `is_stopping`, only poststop tasks. True if
  /// any task has changed.
  bool start_next(Turn& turn, bool is_stopping);
  /// If a failed task, a dead leader or the end of the main tasks means that the others must stop, tells them why and
  /// returns true.
  bool note_reason_to_stop(Turn& turn);
  /// Kills the next rank, once all of the one before have ended. True if any task has changed.
  bool kill_next(Turn& turn, bool poststop_too, bool skip_delay);

  /// Only if there are tasks.
  TaskPlace place_of_group() const { return group_place(tasks_.begin()->second.place()); }
  bool have_ended() const;
  bool has_any_started() const;
  bool is_any_running() const;
  bool are_idle() const;
  bool have_changes() const;
  /// Sets the task states and the client status of `alloc`.
  void sum_up(model::Allocation& alloc) const;

 private:
  bool may_start(const Task& task, bool is_stopping) const;
  /// Why nobody could reach a service of the group. Nothing, once a task has started.
  std::optional<std::string> service_without_address() const;

  const Facilities& facilities_;
  const Placement& placement_;
  std::map<std::string, Task> tasks_;
};

}  // namespace core::client
