// One allocation on this node. It joins the allocation's record on the disk, its network, its tasks and its folder,
// each of which has its own state, and moves the allocation through its life:
//
//   Waiting -> Preparing -> Running -> Stopping -> Ended          Refused
//      +-----------+---------------------^
//
// Every function that takes a Turn ends by doing all that follows, and tells AllocChanged.
//
// Invariants:
// - What alloc() says is told to the servers only when it is durable().
// - The folder is made only when the record is on the disk, and no task begins before folder and network are whole.
// - Tasks are killed leader first, sidecars last; poststop tasks run when all others have ended.
// - Ended is final, and is reached only when the network is gone, too.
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
  /// `stored` is null for an allocation that the servers have just placed. After a restart of the agent it is empty if
  /// the file of the tasks was not found: they wait for the servers' word all the same.
  AllocRunner(Turn& turn, const Facilities& facilities, model::Allocation alloc, const StoredTasks* stored);

  /// Nobody is in its way any more. Only if it is_waiting().
  void release(Turn& turn, Predecessor predecessor);
  /// A newer version from the servers. What the client knows better (how the tasks are) stays.
  void update(Turn& turn, model::Allocation newer);
  /// All tasks are killed without delay, poststop tasks too.
  void destroy(Turn& turn);
  /// The same for `stop_on_client_after`. Batch work fails by it: as `complete` it would count as done.
  void stop_for_disconnect(Turn& turn);
  void servers_contacted(Turn& turn);
  void folder_made(Turn& turn, const world::AllocDirMade& answer);
  void shared_cores_changed(Turn& turn);
  void network_held(Turn& turn, const drivers::NetworkHeld& held);
  void task_event(Turn& turn, const std::string& task, const TaskRunner::Event& event);
  void task_data_changed(Turn& turn, const std::string& task);
  /// Volumes of the node have changed, perhaps its own.
  void volumes_changed(Turn& turn, bool are_its_own);
  /// An operator's request to restart or signal tasks.
  void tell_tasks(Turn& turn, const TasksTold& request);
  /// A check has failed too often: the task restarts as its policy allows. Empty: the check is the group's, and all
  /// that run restart, except prestart tasks that are still at their work.
  void check_failed(Turn& turn, const std::string& task, const std::string& check);
  /// `reasons` say by task why it is not healthy.
  void set_health(Turn& turn, bool is_healthy, const std::map<std::string, std::string>& reasons);
  /// Does all that follows from how record, network, tasks and folder are now.
  void advance(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  /// It has ended, that is on the disk, and no replacement may need its data.
  bool may_remove_folder() const { return ended() && durable() && folder_.is_present() && !folder_.is_inherited(); }
  /// Only if it may_remove_folder(). Nothing follows from it.
  void remove_folder(Turn& turn);

  const model::Allocation& alloc() const { return placement_.alloc; }
  const AllocTasks& tasks() const { return tasks_; }
  const AllocFolder& folder() const { return folder_; }
  bool is_waiting() const { return is<Waiting>(); }
  bool is_running() const { return is<Running>(); }
  /// It is whole, or the group needs none of its own.
  bool has_network() const { return network_.is_ready() && !network_.waits_for_plugins(); }
  bool is_told_to_stop() const { return is_destroyed_ || alloc().server_terminal(); }
  /// No task runs, and none will; nor has it a network any more.
  bool ended() const { return is<Ended>() || is<Refused>(); }
  /// All that alloc() says is on the disk.
  bool durable() const { return record_.is_current(); }
  WallTime ended_at() const;
  /// The driver of a task that has not ended has not told yet what it can do here.
  bool waits_for_drivers() const;
  /// How long after the last word from the servers its tasks may run; nothing: without a limit.
  std::optional<Duration> longest_disconnect() const;
  AllocCounts counts() const;

 private:
  struct Waiting {};  // for other allocations to end
  struct Preparing {  // its record is written, and then its folder made
    Predecessor predecessor;
  };
  struct Running {                        // its network is made, and its tasks run in their order
    std::optional<Instant> delay_ends{};  // it is told to stop, and the group's shutdown delay has begun
    bool is_delay_over = false;
  };
  struct Stopping {  // its tasks are killed, poststop tasks run, and the network is removed
    bool ran_too_long = false;
    Instant delay_ends = Instant::never();  // the end of a task stops the others after the group's shutdown delay
  };
  struct Ended {
    bool ran_too_long = false;
    bool are_drivers_released = false;
  };
  struct Refused {};  // it is not run at all

  template <class State>
  bool is() const {
    return std::holds_alternative<State>(life_);
  }
  // Each is true if it has changed something.
  bool hear_record(Turn& turn);
  bool advance_life(Turn& turn);
  bool advance_network(Turn& turn);
  bool start_tasks(Turn& turn);
  bool write(Turn& turn);

  bool may_stop_now(const Turn& turn);
  bool has_run_too_long(const Turn& turn);
  bool skips_shutdown_delay() const;
  void sum_up();

  const Facilities& facilities_;
  Placement placement_;
  AllocRecord record_;
  GroupNetwork network_;
  AllocTasks tasks_;
  AllocFolder folder_;
  std::variant<Waiting, Preparing, Running, Stopping, Ended, Refused> life_;
  bool is_destroyed_ = false;                // the client's own order to stop, beside that of the servers
  Instant run_limit_at_ = Instant::never();  // by `max_run_duration`; counts until it is Stopping
};

}  // namespace core::client
