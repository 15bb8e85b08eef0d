// One task of an allocation. Connects the task state machine (task_runner.hpp) to the preparation steps
// (preparation.hpp) and the driver. Executes all TaskRunner effects except disk writes: the allocation runner polls
// has_changes() and reports when the state is persisted.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>

#include "core/client/network/group_network.hpp"
#include "core/client/task/placement.hpp"
#include "core/client/task/prefetch.hpp"
#include "core/client/task/preparation.hpp"
#include "core/client/task/restart_gate.hpp"
#include "core/client/task/task_runner.hpp"

namespace core::client {

class Task final : StepHost {
 public:
  /// `stored` is empty for a new task. If `waits_for_servers` is true, the task does not start until it receives
  /// ServersContacted.
  Task(Turn& turn, const Facilities& facilities, const Placement& placement, const GroupNetwork& network,
       const model::Task& spec, const StoredTask& stored, bool waits_for_servers);

  void feed(Turn& turn, const TaskRunner::Event& event);
  /// Adds an event to the task's history.
  void note(Turn& turn, model::TaskEvent event) { feed(turn, TaskRunner::Noted{std::move(event)}); }
  void signal(Turn& turn, const std::string& signal, model::TaskEvent why);
  /// Switches to this task's definition in a newer job version.
  void update(const model::Task& spec);
  void input_changed(Turn& turn, StepInput input);
  /// Call when the servers have changed the allocation. `before` is its previous turn, or null.
  void follow_restart_turn(Turn& turn, const model::RestartTurn* before);
  /// Starts the steps if waits_to_prepare() is true and the network and driver are ready. Requires a ready allocation
  /// directory. Returns false if nothing changed.
  bool prepare_if_possible(Turn& turn);
  /// Recovers a task whose driver's plugin had not answered when the task was restored. Returns false if nothing
  /// changed.
  bool recover_if_possible(Turn& turn);
  /// Begins or retries the work of prefetch.hpp. Call while the allocation waits. Returns false if nothing changed.
  bool prefetch(Turn& turn);
  void image_prefetched(Turn& turn, const drivers::Refused& why);
  /// Call when the allocation stops waiting. The task is prepared once a fetch that is under way has ended.
  void release() { prefetch_.is_awaited = false; }
  /// True if the previous allocation may now be stopped, as far as this task is concerned.
  bool is_prefetched() const { return prefetch_.is_awaited && prefetch_.stage == Prefetch::Stage::done; }
  /// Call when the files that the steps wrote to the task directory are lost.
  void forget_files() { preparation_.forget_stored(); }
  /// Moves a running task without reserved cores to the current shared cores.
  void follow_shared_cores(Turn& turn);
  /// Call with each result of a check of `port`, in the task's own network. If the port stays unanswered, the driver
  /// looks at where the task listens. Returns false if the task's state is unchanged.
  bool port_checked(Turn& turn, std::int32_t port, bool is_answered);
  /// Lets the driver clean up. Call once the task's terminal state is persisted.
  void release_driver(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  /// True if the state changed since the last mark_saved().
  bool has_changes() const { return has_changes_; }
  StoredTask stored() const;
  /// Call when a write of stored() starts.
  void mark_saved() { has_changes_ = false; }

  const model::Task& spec() const { return *spec_; }
  /// Those of the task's driver, or the defaults if the client has no such driver.
  const drivers::Abilities& abilities() const;
  const TaskRunner& runner() const { return runner_; }
  bool is_dead() const { return runner_.dead(); }
  bool is_running() const { return runner_.state().state == model::TaskRunState::running; }
  /// True if the task runs with an old file or an old configuration, because the disk takes no writes.
  bool is_outdated() const { return is_running() && (preparation_.has_outdated_file() || restart_gate_.is_delayed()); }
  /// True if the task has no process and is not starting one.
  bool is_idle() const { return runner_.dead() || runner_.waiting() || runner_.rests() || waits_to_prepare_; }
  bool waits_to_prepare() const { return waits_to_prepare_; }
  /// True if the task's start has waited for its container engine for longer than a restart of the engine takes.
  bool has_lost_its_engine() const;
  /// True while no driver knows the task, because the plugin that started it has not answered since the agent's start.
  bool waits_to_recover() const { return waits_to_recover_; }
  /// Returns the context for interpolating services and checks, including values from the steps and the driver.
  TaskPlace place() const;
  /// Redacts the task's secrets from check output.
  std::string without_secrets(std::string text) const;

  // For programs of release 0.3.0; defined in simulator/package/released.
  bool waits_for_network() const;
  bool network_ready(Turn& turn);

 private:
  void enter(Turn& turn, Work work) override;
  void with_steps(Turn& turn, Work work);
  void carry_out(Turn& turn, const TaskRunner::Effects& effects);
  void prefetch_image(Turn& turn);
  void prefetch_failed(Turn& turn, const StepFailed& failure);
  void follow_wait(Turn& turn);
  bool waits_for_driver() const;
  void end_wait_for_driver();
  bool has_wrong_driver() const;
  bool take_dynamic_user(Turn& turn);
  world::TaskHandle plan_run(Turn& turn);
  std::expected<drivers::TaskOrder, drivers::Refused> order() const;
  bool has_restart_turn() const;
  bool was_interrupted(const TaskRunner::Exited& exited) const;
  world::TaskLimits limits() const;
  world::TaskStop stop() const;
  world::TaskKey key() const { return {placement_.alloc.id, spec_->name}; }
  void log(Turn& turn, std::string message, std::vector<world::LogField> fields) const;

  void carry_out(Turn&, const TaskRunner::Persist&) { has_changes_ = true; }
  void carry_out(Turn& turn, const TaskRunner::Prepare&);
  void carry_out(Turn& turn, const TaskRunner::StopPreparing&);
  void carry_out(Turn& turn, const TaskRunner::Start&);
  void carry_out(Turn& turn, const TaskRunner::Recover& recover);
  void carry_out(Turn& turn, const TaskRunner::SendSignal& send_signal);
  void carry_out(Turn& turn, const TaskRunner::KillNow&);
  void carry_out(Turn& turn, const TaskRunner::Emitted& emitted);
  void carry_out(Turn& turn, const TaskRunner::Restarting& restarting);
  void carry_out(Turn& turn, const TaskRunner::NotRestarting& not_restarting);
  void act_on(Turn& turn, StepNews& news);
  void restart(Turn& turn, RestartWanted wanted);

  const Facilities& facilities_;
  const Placement& placement_;
  const GroupNetwork& network_;
  const model::Task* spec_;  // points into the placement
  TaskRunner runner_;
  Preparation preparation_;
  RestartGate restart_gate_;
  Prefetch prefetch_;
  SecretFilter secrets_;
  std::optional<Prepared> prepared_;  // the steps' output for this run
  Variables remembered_;              // see TaskPlace::remembered
  world::TaskHandle handle_;          // handle of the last run
  // when to assume that the task is running, if recovery has not finished
  Instant assume_running_at_ = Instant::never();
  bool waits_to_prepare_ = false;                // the steps have not started yet
  std::optional<Instant> driver_awaited_until_;  // end of the wait for the driver; never() once expired
  std::optional<std::string> shared_cores_;      // this run's cpuset; unset after an agent restart
  std::optional<std::int32_t> dynamic_user_;     // held until release_driver()
  bool waits_to_recover_ = false;                // the plugin of the task's driver has not answered yet
  bool has_unstored_run_ = false;                // the driver has a run, and has not been told that its end is on disk
  bool has_changes_ = false;
  Instant engine_overdue_at_ = Instant::never();  // set during a wait for the engine, until `is_engine_overdue_` is
  bool is_engine_overdue_ = false;
  Instant port_test_at_ = Instant::never();  // the earliest time for the next Driver::test_port()
  TaskRunner::Awaited awaited_ = TaskRunner::Awaited::nothing;
  std::optional<PendingEvent> pending_;  // reports the wait for `awaited_` in the pending call list and the log
};

}  // namespace core::client
