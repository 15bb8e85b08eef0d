// One task's life, from its turn to start to its end: starts, restarts by policy, kills.
//
//   Waiting -> Preparing -> Storing -> Starting -> Running -> Stopping -> Dead
//      ^           ^                               ^     |        |
//      |           +------------ Resting <---------|-----+--------+
//      +------------------------------------ Recovering (after a restart of the agent)
//
// It owns no process and no disk: its effects say what is to be prepared, started, signalled and kept, in order, and
// what came of it is told as events. Invariants:
// - Each run is prepared first: Start comes after Prepared, never before.
// - Start is asked for only once a record that says so is on the disk (Persisted), and only while no process of the
//   task can be running: none is ever run twice, whenever the agent dies.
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
#include "core/client/task/task_event.hpp"

namespace core::client {

class TaskRunner {
 public:
  struct Config {
    model::RestartPolicy restart;
    bool restart_on_success = true;
    Duration kill_timeout = 5s;  // capped already
    std::string kill_signal = "SIGINT";
    Duration shutdown_delay{};
    Duration group_shutdown_delay{};  // comes before its own, at a restart of the whole group
  };

  /// Its directory is there, and all that has to run before it has.
  struct Begin {};
  /// Everything that the task wants to find when it starts is there.
  struct Prepared {};
  struct PrepareFailed {
    model::TaskEvent event;
    bool recoverable = false;
  };
  /// What the last Persist asked for is on the disk.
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
    bool invalid = false;  // the job's fault: its configuration is not what the driver wants
  };
  struct Exited {
    std::int32_t exit_code = 0;
    std::int32_t signal = 0;
    bool oom_killed = false;
    bool interrupted = false;  // by a shutdown: the task starts again, and its restart policy does not count that
  };
  /// In answer to Start: nothing was started, and the task is prepared again.
  struct Postponed {};
  struct Lost {
    std::string error;
  };
  /// It shall end, and not start again.
  struct KillRequested {
    bool no_shutdown_delay = false;
  };
  /// It shall end and start again: at once, or, `by_policy`, as if it had ended by itself. `event` says why.
  /// `in_turn`: with all others of its group, even if it has ended; it waits for Begin, as at first.
  /// The signal comes after the shutdown delay, in which its services are withdrawn; `with_group`: the group's too.
  struct RestartRequested {
    model::TaskEvent event;
    bool by_policy = false;
    bool in_turn = false;
    bool with_group = false;
    bool no_shutdown_delay = false;
  };
  /// Something that it cannot go on without has failed: it shall end, and has failed. `event` says what.
  struct FailRequested {
    model::TaskEvent event;
  };
  /// Its allocation could not be set up.
  struct SetupFailed {
    std::string reason;
  };
  /// Something that happened around it, to be told among its events.
  struct Noted {
    model::TaskEvent event;
  };
  /// The servers have said what the node is to run, so that a restored task may start.
  struct ServersContacted {};
  struct Woken {};
  struct EventKinds : base::Alternatives<Begin, Persisted, PersistFailed, Started, StartFailed, Exited, Lost,
                                         KillRequested, SetupFailed, Noted, ServersContacted, Woken, Prepared,
                                         PrepareFailed, RestartRequested, FailRequested, Postponed> {};
  using Event = base::Variant<EventKinds, base::Copies::yes>;

  /// Write stored() to the disk; Persisted comes back.
  struct Persist {};
  /// Make ready what the task wants to find. Answered by Prepared or PrepareFailed, unless StopPreparing comes first.
  struct Prepare {};
  struct StopPreparing {};
  struct Start {};
  struct Recover {
    world::TaskHandle handle;
  };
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

  /// `stored` is what stored() has said in an earlier life of the agent, and empty for a new task. With
  /// `waits_for_servers` it takes no Begin before ServersContacted.
  TaskRunner(Config config, Rng rng, const StoredTask& stored, bool waits_for_servers);

  /// To be carried out once, before any event: they ask for what may still run.
  Effects first_effects() const;
  void handle(Now now, const Event& event, Effects& effects);
  Instant deadline() const;
  /// A newer version of the job that changes no process.
  void update(Config config);

  const Config& config() const { return config_; }
  const model::TaskState& state() const { return state_; }
  const TaskCounts& counts() const { return counts_; }
  StoredTask stored() const;
  bool dead() const { return is<Dead>(); }
  bool has_process() const { return is<Running>() || is<Stopping>(); }
  /// It is ready for Begin.
  bool waiting() const { return is<Waiting>() && !waits_for_servers(); }
  bool waits_for_servers() const { return waits_for_servers_; }
  /// Since its group began, or began again.
  bool has_started() const { return state_.started_at.is_set() && !awaits_turn_; }
  /// The delay before a restart is not over.
  bool rests() const { return is<Resting>(); }
  /// It has not ended yet, and will not start again.
  bool being_killed() const;
  /// Its process is about to end, for good or for a restart.
  bool is_ending() const;
  /// ... for a restart of its whole group.
  bool restarts_with_group() const;
  /// What only its driver can tell, and for which no timeout is safe.
  enum class Awaited { nothing, start, recovery, exit };
  Awaited awaited() const;

 private:
  /// What was requested while it was not known whether there is a process. It is done once the host has answered.
  struct Deferred {
    std::optional<KillRequested> kill;
    std::optional<RestartRequested> restart;
  };
  /// Why a process is stopped.
  struct Ending {
    StoredRestart restart = StoredRestart::none;  // none: the task dies
    bool with_group = false;
  };

  struct Waiting {};    // for Begin
  struct Preparing {};  // the steps are under way
  struct Storing {};    // the record that it starts is on its way to the disk
  struct Starting {     // the host has been asked
    Deferred deferred;
  };
  struct Recovering {  // the host has been asked whether it still runs
    world::TaskHandle handle;
    bool was_running;  // an earlier life of the agent saw it run
    Deferred deferred;
    Ending ordered;  // a restart that the earlier life did not finish
  };
  struct Running {
    world::TaskHandle handle;
  };
  struct Stopping {
    enum class Stage {
      delayed,    // the shutdown delay runs
      signalled,  // the kill timeout runs
      forced,
    };
    world::TaskHandle handle;
    Ending then;
    Stage stage = Stage::delayed;
    Instant next_stage_at = Instant::never();
  };
  struct Resting {  // before a restart
    Instant until;
  };
  struct Dead {
    bool was_killed;
  };

  template <class State>
  bool is() const {
    return std::holds_alternative<State>(life_);
  }
  bool may_have_process() const { return is<Starting>() || is<Recovering>() || is<Running>() || is<Stopping>(); }
  /// Null unless it is Starting or Recovering.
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
  void on(Now now, const ServersContacted&, Effects& effects);
  void on(Now now, const Woken&, Effects& effects);
  void on(Now now, const Prepared&, Effects& effects);
  void on(Now now, const PrepareFailed& event, Effects& effects);
  void on(Now now, const RestartRequested& event, Effects& effects);
  void on(Now now, const FailRequested& event, Effects& effects);
  void on(Now now, const Postponed&, Effects& effects);

  void launch(Effects& effects);
  void start_again(Now now, const std::string& reason, Duration delay, Effects& effects);
  void wait_for_turn(Now now, Effects& effects);
  void ended(Now now, const task_event::Exit& exit, bool success, Effects& effects);
  void decide(Now now, const RunEnd& end, Effects& effects);
  void begin_stop(Now now, Ending then, bool no_shutdown_delay, Effects& effects);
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
  // These two last over several states.
  bool waits_for_servers_;
  bool awaits_turn_ = false;  // its group begins again, and it has not started since
};

}  // namespace core::client
