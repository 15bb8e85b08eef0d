// The processes and containers of a simulated host. They survive agent restarts but not a power loss.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "core/world/world.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/files.hpp"
#include "io-sim/host/task_life.hpp"

namespace io_sim {

struct HostTask {
  core::world::TaskHandle handle;
  TaskLife life;
  std::optional<core::world::TaskExited> ended;  // set once the task has exited
  std::uint64_t incarnation = 0;                 // invalidates the timers of earlier runs
  TrueTime runs_since{};
  std::set<std::uint16_t> ports{};      // host ports that the task listens on
  std::set<std::uint16_t> own_ports{};  // listening ports inside its network namespace
  bool recorded = true;                 // whether the task has a record in the agent's state directory
  std::int32_t stop_signal = sigterm;
  bool logs = true;
  std::uint64_t printed = 0;                 // number of lines logged so far
  std::string cores{};                       // allowed CPU cores; empty means all
  TrueTime stops_since = TrueTime::never();  // when it was signalled to stop, or else when it exited
  TrueTime ended_at = TrueTime::never();
  bool is_external = false;         // a plugin has started it, and reports its exit
  std::set<std::string> devices{};  // the paths of the devices that it uses

  bool is_container() const { return !handle.container.empty(); }
  bool listens(TrueTime now, std::uint16_t port) const { return !ended && runs_since <= now && ports.contains(port); }
  bool is_healthy(TrueTime now) const { return life.is_healthy(now - runs_since); }
  TrueTime health_since(TrueTime now) const { return runs_since + life.health_since(now - runs_since); }
};

class Tasks {
 public:
  using Key = core::world::TaskKey;

  Tasks(AgentLink& link, AllocFiles& files) : link_(link), files_(files) {}

  void on(const core::world::StartTask& start);
  void on(const core::world::RecoverTask& recover);
  void on(const core::world::SignalTask& signal);
  void on(const core::world::KillTask& kill) { send_signal(kill.key, sigkill); }
  void on(const core::world::AdjustTask& adjust);
  void on(const core::world::FindTasks& find) const;
  void on(const core::world::KillFoundTasks& kill);
  void on(const core::world::MeasureTask& measure) const;
  void on(const core::world::RemoveAllocDir& remove);
  // Logs are generated lazily, when they are read.
  void on(const core::world::ReadAllocFile& read) { write_logs(read.alloc_id); }
  void on(const core::world::ListAllocDir& list) { write_logs(list.alloc_id); }

  // Called by the engine, which controls when containers start and exit.
  TaskLife draw_life(const Launch& launch);
  HostTask& add(const Launch& launch, const TaskLife& life, core::world::TaskHandle handle);
  void note_signal(const Key& key, std::int32_t signal);
  void note_end(const core::world::TaskExited& exited);

  // Also called by external drivers.
  /// Starts a process. Its run time counts from the end of `takes`.
  const HostTask& spawn(const Launch& launch, const TaskLife& life, core::Duration takes);
  void send_signal(const Key& key, std::int32_t signal);
  /// Ends a running task at once, as the removal of its cgroup does.
  void kill_cgroup(const Key& key);
  /// Gets the exits of external tasks in place of the agent.
  std::function<void(const core::world::TaskExited&)> on_external_end;

  /// Simulates an OOM kill.
  void kill_for_memory(const Key& key);
  /// Simulates the loss of the state directory. Each task's supervisor detects the loss and stops its task.
  void lose_records();
  /// Simulates a host shutdown. A process that exits on its stop signal gets exit code 0, and other processes are
  /// killed. Containers are not affected.
  void shut_down();
  /// Simulates a power loss. Removes all containers and running processes, and keeps the results of processes that have
  /// already exited.
  void lose_power();
  void forget_all() {
    tasks_.clear();
    starts_.clear();
  }

  std::map<Key, HostTask>& all() { return tasks_; }
  const std::map<Key, HostTask>& all() const { return tasks_; }
  /// Returns null if the task is not running.
  const HostTask* running(const Key& key) const;
  std::string boot_id() const;
  /// When a task was last removed from all().
  TrueTime removed_at() const { return removed_at_; }

  // For programs of release 0.3.0; defined in simulator/package/released.
  void forget_starts();

 private:
  /// Ends the task with `signal` after `delay`. A `signal` of 0 means that the task exits by itself.
  void end_after(core::Duration delay, const Key& key, std::int32_t signal);
  void end(const core::world::TaskExited& exited);
  void write_logs(const std::string& alloc_id);
  core::world::TasksFound found(core::world::WorkToken token) const;

  AgentLink& link_;
  AllocFiles& files_;
  std::map<Key, HostTask> tasks_;
  std::map<Key, std::uint32_t> starts_;
  std::uint64_t boot_ = 1;
  std::int64_t last_pid_ = 1000;
  std::uint64_t last_incarnation_ = 0;
  TrueTime removed_at_;
};

}  // namespace io_sim
