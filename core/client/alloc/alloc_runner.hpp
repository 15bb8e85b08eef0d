// Runs one allocation on this node. Coordinates the persisted record, the network, the tasks and the directory, each of
// which has its own state. The allocation's lifecycle is:
//
//   Waiting -> Preparing -> Running -> Stopping -> Ended          Refused
//      +-----------+---------------------^
//
// Unless noted otherwise, each public function that takes a Turn then advances the state machine and emits
// AllocChanged.
//
// Invariants:
// - The state in alloc() is reported to the servers only when durable() is true, or the node is impaired.
// - The directory is created only after the record is persisted. No task starts before the directory and the network
//   are ready.
// - Tasks are killed leader first, sidecars last; poststop tasks run when all others have ended.
// - Ended is final, and is reached only after the network is removed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>

#include "core/client/alloc/alloc_folder.hpp"
#include "core/client/alloc/alloc_record.hpp"
#include "core/client/alloc/alloc_tasks.hpp"
#include "core/client/network/group_network.hpp"

namespace core::client {

class AllocRunner {
 public:
  /// `stored` is null for a new allocation. If the state file is missing after a restart, `stored` points to an empty
  /// StoredTasks, and the tasks wait for the servers to confirm the allocation.
  AllocRunner(Turn& turn, const Facilities& facilities, model::Allocation alloc, const StoredTasks* stored);

  /// Starts the allocation. Call this once no other allocation blocks it. Requires is_waiting().
  void release(Turn& turn, Predecessor predecessor);
  /// Lets the tasks fetch their images and artifacts (task/prefetch.hpp). Call this repeatedly while another allocation
  /// blocks this one. Advances the state machine only if a task has changed.
  void prefetch(Turn& turn);
  void image_prefetched(Turn& turn, const drivers::Prefetched& result);
  /// Applies a newer version from the servers. Client-owned fields, such as task states, are kept.
  void update(Turn& turn, model::Allocation newer);
  /// Kills all tasks without delay, including poststop tasks.
  void destroy(Turn& turn);
  /// Kills all tasks, like destroy(), when `stop_on_client_after` expires. A batch allocation is marked as failed,
  /// because the scheduler would treat `complete` as finished work.
  void stop_for_disconnect(Turn& turn);
  void servers_contacted(Turn& turn);
  void folder_made(Turn& turn, const world::AllocDirMade& answer);
  void shared_cores_changed(Turn& turn);
  void network_held(Turn& turn, const drivers::NetworkHeld& held);
  void task_event(Turn& turn, const std::string& task, const TaskRunner::Event& event);
  void task_data_changed(Turn& turn, const std::string& task);
  /// Call when volumes on the node change. `are_its_own` is true if they belong to this allocation.
  void volumes_changed(Turn& turn, bool are_its_own);
  void name_server_moved(Turn& turn);
  /// Handles an operator's request to restart or signal tasks.
  void tell_tasks(Turn& turn, const TasksTold& request);
  /// Restarts `task` under its restart policy after a check has failed too often. For a group check, `task` is empty
  /// and all running tasks restart, except unfinished prestart tasks.
  void check_failed(Turn& turn, const std::string& task, const std::string& check);
  /// See Task::port_checked. `task` is empty for all main tasks.
  void port_checked(Turn& turn, const std::string& task, std::int32_t port, bool is_answered);
  /// Records the allocation's deployment health. `reasons` maps the name of each unhealthy task to an explanation.
  void set_health(Turn& turn, bool is_healthy, const std::map<std::string, std::string>& reasons);
  /// Records the checks that do not pass. Does nothing if nothing changes.
  void set_unhealthy_checks(Turn& turn, std::vector<model::UnhealthyCheck> checks);
  /// Starts the shutdown delays. Call when the servers and Consul list only the services that are still offered.
  void deregistered(Turn& turn);
  /// Lets the tasks start. Call when PortGuard has tried to close the ports.
  void guard_written(Turn& turn);
  /// Advances the state machine based on the current record, network, tasks and directory.
  void advance(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  /// True if the terminal state is persisted and the directory exists, but no replacement allocation will inherit its
  /// data.
  bool may_remove_folder() const { return ended() && durable() && folder_.is_present() && !folder_.is_inherited(); }
  /// Removes the allocation directory. Requires may_remove_folder(). Does not advance the state machine.
  void remove_folder(Turn& turn);

  const model::Allocation& alloc() const { return placement_.alloc; }
  const AllocTasks& tasks() const { return tasks_; }
  const AllocFolder& folder() const { return folder_; }
  bool is_waiting() const { return is<Waiting>(); }
  bool is_running() const { return is<Running>(); }
  /// True if the group network is ready or the group does not need one.
  bool has_network() const { return network_.is_ready() && !network_.waits_for_plugins(); }
  /// Returns the path of the group's network namespace, or "" unless it is up.
  std::string network_namespace() const { return network_.is_ready() ? network_.path() : ""; }
  bool is_told_to_stop() const { return is_destroyed_ || alloc().server_terminal(); }
  /// True if all tasks have ended permanently and the network is removed.
  bool ended() const { return is<Ended>() || is<Refused>(); }
  /// True if the state in alloc() is persisted.
  bool durable() const { return record_.is_current(); }
  /// True from when the allocation stops serving until set_unhealthy_checks() finds that it serves.
  bool awaits_checks() const { return awaits_checks_; }
  /// True if a stop or restart is waiting for deregistered().
  bool awaits_deregistration() const;
  /// True if no task starts before guard_written().
  bool awaits_guard() const;
  WallTime ended_at() const;
  /// True if the driver of an unfinished task has not been fingerprinted yet.
  bool waits_for_drivers() const;
  /// How long the tasks may run after the last server contact, or nullopt if there is no limit.
  std::optional<Duration> longest_disconnect() const;
  AllocCounts counts() const;

  // For programs of release 0.3.0; defined in simulator/package/released.
  template <class = void>  // so that a braced list selects the other overload
  void folder_made(Turn& turn, const std::string& error);

 private:
  struct Waiting {};  // waits for other allocations to end
  struct Preparing {  // writes the record, then creates the directory
    Predecessor predecessor;
  };
  struct Running {                         // creates the network and runs the tasks in lifecycle order
    std::optional<ShutdownDelay> delay{};  // the group's; set once a stop is requested
    bool is_delay_over = false;
  };
  struct Stopping {  // kills the tasks, runs poststop tasks and removes the network
    bool ran_too_long = false;
    std::optional<ShutdownDelay> delay{};  // the group's, while it lasts, if a task's exit caused the stop
  };
  struct Ended {
    bool ran_too_long = false;
    bool are_drivers_released = false;
  };
  struct Refused {};  // the allocation is never run

  template <class State>
  bool is() const {
    return base::holds_alternative<State>(life_);
  }
  // Each of these returns true if it changed any state.
  bool hear_record(Turn& turn);
  bool advance_life(Turn& turn);
  bool advance_network(Turn& turn);
  bool start_tasks(Turn& turn);
  bool write(Turn& turn);

  bool may_stop_now(const Turn& turn);
  bool has_run_too_long(const Turn& turn);
  bool is_timed_out() const;
  bool skips_shutdown_delay() const;
  ShutdownDelay group_delay(const Turn& turn) const;
  void sum_up();

  const Facilities& facilities_;
  Placement placement_;
  AllocRecord record_;
  GroupNetwork network_;
  AllocTasks tasks_;
  AllocFolder folder_;
  std::variant<Waiting, Preparing, Running, Stopping, Ended, Refused> life_;
  bool is_destroyed_ = false;  // the client itself requested the stop
  bool awaits_checks_;
  bool is_guarded_ = false;
  Instant run_limit_at_ = Instant::never();  // the `max_run_duration` deadline; applies until Stopping
};

}  // namespace core::client
