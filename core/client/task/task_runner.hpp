// The state machine of one task: starts, restarts under the restart policy, and kills.
//
//   Waiting -> Preparing -> Storing -> Starting -> Running -> Stopping -> Dead
//      ^           ^                               ^     |        |
//      |           +------------ Resting <---------|-----+--------+
//      +------------------------------------ Recovering (after a restart of the agent)
//
// It does no I/O: the caller executes the effects in order and reports the results as events. Invariants:
// - Each run is prepared first: Start always follows Prepared.
// - Start is emitted only after the intent is on disk (Persisted), and only if no process of the task can be running. A
//   task therefore never runs twice, even if the agent crashes.
// - A task is dead only when its process has ended. It stays dead unless its whole group is restarted.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "core/client/counts.hpp"
#include "core/client/stored.hpp"
#include "core/client/task/restart_policy.hpp"
#include "core/client/task/shutdown_delay.hpp"
#include "core/client/task/task_event.hpp"

namespace core::client {

class TaskRunner {
 public:
  struct Config {
    model::RestartPolicy restart;
    bool restart_on_success = true;
    Duration kill_timeout = 5s;  // already capped at max_kill_timeout
    std::string kill_signal = "SIGINT";
    Duration shutdown_delay{};
    Duration group_shutdown_delay{};     // added before `shutdown_delay` when the whole group restarts
    bool has_services = false;           // its group has services, so the delays begin with Deregistered
    bool restart_unlists_group = false;  // each restart deregisters a group service, so the group's delay applies
  };

  /// The task directory exists and the task's lifecycle dependencies are met.
  struct Begin {};
  /// All preparation steps have finished.
  struct Prepared {
    world::TaskHandle planned{};  // stored with the intent to start
  };
  struct PrepareFailed {
    model::TaskEvent event;
    bool recoverable = false;
  };
  /// The last Persist has completed.
  struct Persisted {};
  struct PersistFailed {
    std::string error;
  };
  struct Started {
    world::TaskHandle handle;
  };
  struct StartFailed {
    std::string error;
    bool recoverable = false;
    bool invalid = false;  // the driver rejected the task's configuration
  };
  struct Exited {
    std::int32_t exit_code = 0;
    std::int32_t signal = 0;
    bool oom_killed = false;
    bool interrupted = false;  // a shutdown caused the exit; the restart does not count against the policy
  };
  /// Response to Start if nothing was started. The task is prepared again.
  struct Postponed {};
  struct Lost {
    std::string error;
  };
  /// Stop the task permanently.
  struct KillRequested {
    bool no_shutdown_delay = false;
    bool is_deregistered = false;  // the caller has already waited for that
  };
  /// Restart the task, for the reason in `event`. If `by_policy` is set, the restart policy applies; otherwise there is
  /// no restart delay. If `in_turn` is set, the task waits for Begin again, so that its group restarts in lifecycle
  /// order. This also restarts a dead task, unless it was killed. The kill signal is sent after the shutdown delay,
  /// during which services are deregistered. `with_group` adds the group's shutdown delay.
  struct RestartRequested {
    model::TaskEvent event;
    bool by_policy = false;
    bool in_turn = false;
    bool with_group = false;
    bool no_shutdown_delay = false;
  };
  /// Stop the task and mark it as failed, for the reason in `event`.
  struct FailRequested {
    model::TaskEvent event;
  };
  /// The allocation's setup failed.
  struct SetupFailed {
    std::string reason;
  };
  /// Add an event to the task's history.
  struct Noted {
    model::TaskEvent event;
  };
  /// The servers have sent the node's allocation list, so a restored task may start.
  struct ServersContacted {};
  /// The servers and Consul no longer list the services that the stop or restart has withdrawn.
  struct Deregistered {};
  struct Woken {};
  /// Sets TaskState::restart_max_parallel until this run ends.
  struct RestartTurnRequested {
    std::int32_t max_parallel = 0;
  };
  struct EventKinds
      : base::Alternatives<Begin, Persisted, PersistFailed, Started, StartFailed, Exited, Lost, KillRequested,
                           SetupFailed, Noted, ServersContacted, Woken, Prepared, PrepareFailed, RestartRequested,
                           FailRequested, Postponed, Deregistered, RestartTurnRequested> {};
  using Event = base::Variant<EventKinds, base::Copies::yes>;

  /// Write stored() to disk, then send Persisted.
  struct Persist {};
  /// Run the preparation steps, then send Prepared or PrepareFailed, unless StopPreparing comes first.
  struct Prepare {};
  struct StopPreparing {};
  struct Start {};
  struct Recover {
    world::TaskHandle handle;
  };
  /// Asks the process to exit.
  struct SendSignal {
    std::string signal;
  };
  struct KillNow {};
  /// A task event was added to state().
  struct Emitted {
    model::TaskEvent event;
  };
  struct Restarting {
    std::string reason;
    Duration delay{};
  };
  struct NotRestarting {
    std::string reason;
  };
  struct EffectKinds : base::Alternatives<Persist, Start, Recover, SendSignal, KillNow, Emitted, Restarting,
                                          NotRestarting, Prepare, StopPreparing> {};
  using Effect = base::Variant<EffectKinds, base::Copies::yes>;
  using Effects = std::vector<Effect>;

  /// `stored` is the value of stored() from before an agent restart, or empty for a new task. With `waits_for_servers`,
  /// Begin is not accepted before ServersContacted.
  TaskRunner(Config config, Rng rng, const StoredTask& stored, bool waits_for_servers);

  /// Returns the effects that recover a task that may still be running. Execute them once, before any event.
  Effects first_effects() const;
  void handle(Now now, const Event& event, Effects& effects);
  Instant deadline() const;
  /// Applies an in-place job update.
  void update(Config config);

  const Config& config() const { return config_; }
  const model::TaskState& state() const { return state_; }
  const TaskCounts& counts() const { return counts_; }
  StoredTask stored() const;
  bool dead() const { return is<Dead>(); }
  bool has_process() const { return is<Running>() || is<Stopping>(); }
  /// True if the task is ready for Begin.
  bool waiting() const { return is<Waiting>() && !waits_for_servers(); }
  bool waits_for_servers() const { return waits_for_servers_; }
  /// True if the task has started since its group last started or restarted.
  bool has_started() const { return state_.started_at.is_set() && !awaits_turn_; }
  /// True during the restart delay.
  bool rests() const { return is<Resting>(); }
  /// True if the task is being stopped permanently but has not exited yet.
  bool being_killed() const;
  /// True if the process is being stopped, permanently or for a restart.
  bool is_ending() const;
  /// True if the process is being stopped for a restart of the whole group.
  bool restarts_with_group() const;
  /// True if the shutdown delay is waiting for Deregistered. That wait has a timeout.
  bool awaits_deregistration() const;
  /// The driver event that the task is waiting for. These waits cannot safely time out.
  enum class Awaited { nothing, start, recovery, exit };
  Awaited awaited() const;

 private:
  /// Requests received while it is unknown whether a process exists. They are applied when the host responds.
  struct Deferred {
    std::optional<KillRequested> kill;
    std::optional<RestartRequested> restart;
  };
  /// Whether and how the task restarts after its process has been stopped.
  struct Ending {
    StoredRestart restart = StoredRestart::none;  // `none` for a permanent stop
    bool with_group = false;
  };

  struct Waiting {};    // waits for Begin
  struct Preparing {};  // runs the preparation steps
  struct Storing {      // persists the intent to start
    world::TaskHandle planned;
  };
  struct Starting {  // waits for the host to start the process
    world::TaskHandle planned;
    Deferred deferred;
  };
  struct Recovering {  // waits for the host to report whether the task still runs
    world::TaskHandle handle;
    bool was_running;  // the task was running before the agent restarted
    Deferred deferred;
    Ending ordered;  // a task restart that the agent restart interrupted
  };
  struct Running {
    world::TaskHandle handle;
  };
  struct Stopping {
    enum class Stage {
      delayed,    // waiting for the shutdown delay
      signalled,  // waiting for the kill timeout
      forced,
    };
    world::TaskHandle handle;
    Ending then;
    ShutdownDelay delay;
    Stage stage = Stage::delayed;
    Instant kill_at = Instant::never();  // in stage `signalled`
  };
  struct Resting {  // waits for the restart delay
    Instant until;
  };
  struct Dead {
    bool was_killed;
  };

  template <class State>
  bool is() const {
    return base::holds_alternative<State>(life_);
  }
  bool may_have_process() const { return is<Starting>() || is<Recovering>() || is<Running>() || is<Stopping>(); }
  /// Returns null unless the state is Starting or Recovering.
  Deferred* deferred();
  /// The restart that is under way, if any.
  Ending ordered_restart() const;

  void on(Now now, const Begin&, Effects& effects);
  void on(Now now, const Persisted&, Effects& effects);
  void on(Now now, const PersistFailed& event, Effects& effects);
  void on(Now now, const Started& event, Effects& effects);
  void on(Now now, const StartFailed& event, Effects& effects);
  void on(Now now, const Exited& event, Effects& effects);
  void on(Now now, const Lost& event, Effects& effects);
  void on(Now now, const KillRequested& event, Effects& effects);
  void on(Now now, const SetupFailed& event, Effects& effects);
  void on(Now now, const Noted& event, Effects& effects);
  void on(Now now, const RestartTurnRequested& event, Effects& effects);
  void on(Now now, const ServersContacted&, Effects& effects);
  void on(Now now, const Woken&, Effects& effects);
  void on(Now now, const Prepared& event, Effects& effects);
  void on(Now now, const PrepareFailed& event, Effects& effects);
  void on(Now now, const RestartRequested& event, Effects& effects);
  void on(Now now, const FailRequested& event, Effects& effects);
  void on(Now now, const Postponed&, Effects& effects);
  void on(Now now, const Deregistered&, Effects& effects);

  void launch(Effects& effects);
  void start_again(Now now, const std::string& reason, Duration delay, Effects& effects);
  void wait_for_turn(Now now, Effects& effects);
  void ended(Now now, const task_event::Exit& exit, bool success, Effects& effects);
  void decide(Now now, const RunEnd& end, Effects& effects);
  void begin_stop(Now now, Ending then, KillRequested how, Effects& effects);
  void signal(Now now, Effects& effects);
  void die_killed(Now now, Effects& effects);
  void die(Now now, Dead how, Effects& effects);
  void emit(Now now, model::TaskEvent event, Effects& effects);

  Config config_;
  Rng rng_;
  RestartTracker restarts_;
  model::TaskState state_;
  TaskCounts counts_;
  std::variant<Waiting, Preparing, Storing, Starting, Recovering, Running, Stopping, Resting, Dead> life_;
  // These two flags are stored outside `life_`, because they apply in several states.
  bool waits_for_servers_;
  bool awaits_turn_ = false;  // the group restarted and this task has not started since
};

}  // namespace core::client
