#include "core/client/task/task_runner.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/model/event_details.hpp"
#include "core/model/task_findings.hpp"

namespace core::client {

using model::TaskRunState;

namespace {

// What a restart of the agent has left of the restart policy's delay. The delay after a shutdown ends with the agent.
Duration remaining_restart_delay(const model::TaskState& state, WallTime now) {
  Duration delay{};
  bool was_interrupted = false;
  for (const model::TaskEvent& event : state.events) {
    if (event.type == "Started") delay = {};
    if (event.type == "Terminated") was_interrupted = event.details.contains(model::event_detail::interrupted);
    if (event.type == "Restarting")
      delay = std::exchange(was_interrupted, false) ? Duration{} : Duration{event.start_delay};
  }
  // A clock that was set back does not tell how much of it has passed.
  if (delay <= Duration{} || now < state.last_restart) return {};
  return std::max(Duration{}, delay - (now - state.last_restart));
}

}  // namespace

TaskRunner::TaskRunner(Config config, Rng rng, const StoredTask& stored, bool waits_for_servers)
    : config_(std::move(config)),
      rng_(rng),
      restarts_(config_.restart, config_.restart_on_success, {stored.restart_count, stored.restart_interval_start}),
      state_(stored.state),
      waits_for_servers_(waits_for_servers) {
  if (state_.state == TaskRunState::dead) {
    life_ = Dead{};
  } else if (stored.run != StoredRun::none) {
    life_ =
        Recovering{stored.handle, stored.run == StoredRun::running, {}, {stored.restart, stored.restarts_with_group}};
    awaits_turn_ = stored.restart == StoredRestart::in_turn;
  } else {
    awaits_turn_ = state_.started_at.is_set();
  }
}

// Without a handle, the host recovers the task from its own record. The agent may have crashed after starting the
// process but before persisting the handle.
TaskRunner::Effects TaskRunner::first_effects() const {
  Effects effects;
  if (const auto* const recovering = base::get_if<Recovering>(&life_)) effects.push_back(Recover{recovering->handle});
  return effects;
}

void TaskRunner::handle(Now now, const Event& event, Effects& effects) {
  base::visit([&](const auto& what) { on(now, what, effects); }, event);
  if (state_.state != TaskRunState::running) state_.restart_max_parallel = 0;
}

void TaskRunner::update(Config config) {
  config_ = std::move(config);
  restarts_.set_policy(config_.restart, config_.restart_on_success);
}

Instant TaskRunner::deadline() const {
  if (const auto* const stopping = base::get_if<Stopping>(&life_))
    return stopping->stage == Stopping::Stage::delayed ? stopping->delay.ends() : stopping->kill_at;
  const auto* const resting = base::get_if<Resting>(&life_);
  return resting == nullptr ? Instant::never() : resting->until;
}

StoredTask TaskRunner::stored() const {
  StoredTask out;
  out.state = state_;
  if (is<Storing>() || is<Starting>()) {
    out.run = StoredRun::starting;
    out.handle = is<Storing>() ? base::get<Storing>(life_).planned : base::get<Starting>(life_).planned;
  } else if (const auto* const recovering = base::get_if<Recovering>(&life_)) {
    out.run = recovering->was_running ? StoredRun::running : StoredRun::starting;
    out.handle = recovering->handle;
  } else if (is<Running>() || is<Stopping>()) {
    out.run = StoredRun::running;
    out.handle = is<Running>() ? base::get<Running>(life_).handle : base::get<Stopping>(life_).handle;
  }
  out.restart = ordered_restart().restart;
  out.restarts_with_group = ordered_restart().with_group;
  out.restart_count = restarts_.count().count;
  out.restart_interval_start = restarts_.count().interval_start;
  return out;
}

bool TaskRunner::being_killed() const {
  if (const auto* const starting = base::get_if<Starting>(&life_)) return starting->deferred.kill.has_value();
  if (const auto* const recovering = base::get_if<Recovering>(&life_)) return recovering->deferred.kill.has_value();
  const auto* const stopping = base::get_if<Stopping>(&life_);
  return stopping != nullptr && stopping->then.restart == StoredRestart::none;
}

TaskRunner::Ending TaskRunner::ordered_restart() const {
  if (const auto* const stopping = base::get_if<Stopping>(&life_)) return stopping->then;
  const auto* const recovering = base::get_if<Recovering>(&life_);
  return recovering == nullptr || being_killed() ? Ending{} : recovering->ordered;
}

bool TaskRunner::is_ending() const { return being_killed() || ordered_restart().restart != StoredRestart::none; }

bool TaskRunner::restarts_with_group() const { return ordered_restart().with_group; }

bool TaskRunner::awaits_deregistration() const {
  const auto* const stopping = base::get_if<Stopping>(&life_);
  return stopping != nullptr && stopping->stage == Stopping::Stage::delayed && stopping->delay.awaits_deregistration();
}

TaskRunner::Awaited TaskRunner::awaited() const {
  if (is<Starting>()) return Awaited::start;
  if (is<Recovering>()) return Awaited::recovery;
  const auto* const stopping = base::get_if<Stopping>(&life_);
  return stopping != nullptr && stopping->stage == Stopping::Stage::forced ? Awaited::exit : Awaited::nothing;
}

TaskRunner::Deferred* TaskRunner::deferred() {
  if (auto* const starting = base::get_if<Starting>(&life_)) return &starting->deferred;
  auto* const recovering = base::get_if<Recovering>(&life_);
  return recovering == nullptr ? nullptr : &recovering->deferred;
}

void TaskRunner::on(Now now, const Begin&, Effects& effects) {
  check(waiting(), "only a waiting task receives Begin");
  const Duration delay = remaining_restart_delay(state_, now.wall);
  if (delay == Duration{}) return launch(effects);
  life_ = Resting{now.instant + delay};
}

void TaskRunner::on(Now, const Prepared& event, Effects& effects) {
  if (!is<Preparing>()) return;
  life_ = Storing{event.planned};
  effects.push_back(Persist{});
}

void TaskRunner::on(Now now, const PrepareFailed& event, Effects& effects) {
  if (!is<Preparing>()) return;
  emit(now, event.event, effects);
  decide(now, {.start_failed = true, .recoverable = event.recoverable}, effects);
}

void TaskRunner::on(Now, const Persisted&, Effects& effects) {
  if (!is<Storing>()) return;
  life_ = Starting{std::move(base::get<Storing>(life_).planned), {}};
  effects.push_back(Start{});
}

void TaskRunner::on(Now now, const PersistFailed& event, Effects& effects) {
  if (!is<Storing>()) return;
  emit(now, task_event::setup_failure("failed to persist task state: " + event.error, false), effects);
  decide(now, {.start_failed = true, .recoverable = true}, effects);
}

void TaskRunner::on(Now now, const Started& event, Effects& effects) {
  if (deferred() == nullptr) return;
  const Ending ordered = ordered_restart();
  const Deferred wanted = std::move(*deferred());
  life_ = Running{event.handle};
  awaits_turn_ = ordered.restart == StoredRestart::in_turn;
  // A task that was running before the agent restarted keeps its state unchanged.
  if (state_.state != TaskRunState::running) {
    state_.state = TaskRunState::running;
    state_.started_at = now.wall;
    ++counts_.starts;
    emit(now, task_event::started(), effects);
  } else {
    effects.push_back(Persist{});
  }
  if (wanted.kill)
    begin_stop(now, {}, *wanted.kill, effects);
  else if (ordered.restart != StoredRestart::none)
    begin_stop(now, ordered, {}, effects);
  else if (wanted.restart)
    on(now, *wanted.restart, effects);
}

void TaskRunner::on(Now now, const StartFailed& event, Effects& effects) {
  if (!is<Starting>()) return;
  emit(now, event.invalid ? task_event::failed_validation(event.error) : task_event::driver_failure(event.error),
       effects);
  if (being_killed()) return die_killed(now, effects);
  decide(now, {.start_failed = true, .recoverable = event.recoverable && !event.invalid}, effects);
}

void TaskRunner::on(Now now, const Postponed&, Effects& effects) {
  check(is<Starting>(), "Postponed arrives only in state Starting");
  if (being_killed()) return die_killed(now, effects);
  life_ = Preparing{};
  effects.push_back(Persist{});
  effects.push_back(Prepare{});
}

void TaskRunner::on(Now now, const Exited& event, Effects& effects) {
  if (!may_have_process()) return;
  constexpr const char* interruption = "Interrupted by a shutdown of the machine or the container engine";
  if (event.interrupted && !is_ending()) {
    emit(now, task_event::terminated({-1, 0, false, interruption, true}), effects);
    if (!is<Recovering>()) return start_again(now, "Restart after an interruption", config_.restart.delay, effects);
    state_.state = TaskRunState::pending;
    life_ = Waiting{};
    return emit(now, task_event::restore_failed(), effects);
  }
  // An external driver does not know how a task ended at a reboot.
  if (event.interrupted && event.exit_code == -1) return ended(now, {-1, 0, false, interruption, true}, false, effects);
  if (event.oom_killed) ++counts_.oom_kills;
  ended(now, {event.exit_code, event.signal, event.oom_killed, event.oom_killed ? "OOM Killed" : ""},
        event.exit_code == 0 && event.signal == 0 && !event.oom_killed && !event.interrupted, effects);
}

void TaskRunner::on(Now now, const Lost& event, Effects& effects) {
  if (!may_have_process()) return;
  if (!is<Recovering>() || being_killed()) return ended(now, {.exit_code = -1, .message = event.error}, false, effects);
  // Report a failed restore only for a task that was running. If it was still starting and the host has no record of
  // it, it never ran.
  if (base::get<Recovering>(life_).was_running) {
    state_.state = TaskRunState::pending;
    emit(now, task_event::restore_failed(), effects);
  }
  life_ = Waiting{};
  effects.push_back(Persist{});
}

void TaskRunner::on(Now now, const KillRequested& event, Effects& effects) {
  if (dead() || being_killed()) return;
  emit(now, task_event::killing(config_.kill_timeout), effects);
  if (auto* const stopping = base::get_if<Stopping>(&life_)) {
    stopping->then = {};  // turn a pending restart into a permanent stop
    if (event.no_shutdown_delay && stopping->stage == Stopping::Stage::delayed) signal(now, effects);
  } else if (is<Running>()) {
    begin_stop(now, {}, event, effects);
  } else if (deferred() != nullptr) {
    deferred()->kill = event;
  } else {
    if (is<Preparing>()) effects.push_back(StopPreparing{});
    die_killed(now, effects);
  }
}

// A task that has not reached Starting ignores the request, because its next start already uses the changed inputs.
void TaskRunner::on(Now now, const RestartRequested& event, Effects& effects) {
  if (const auto* const ended_as = base::get_if<Dead>(&life_)) {
    if (!event.in_turn || ended_as->was_killed) return;
    emit(now, event.event, effects);
    wait_for_turn(now, effects);
  } else if (deferred() != nullptr) {
    deferred()->restart = event;  // restart later, because the process may have started with the old inputs
  } else if (is<Running>()) {
    emit(now, event.event, effects);
    awaits_turn_ = event.in_turn;
    const StoredRestart restart = event.in_turn     ? StoredRestart::in_turn
                                  : event.by_policy ? StoredRestart::by_policy
                                                    : StoredRestart::at_once;
    begin_stop(now, {restart, event.with_group}, {event.no_shutdown_delay}, effects);
  } else if (auto* const stopping = base::get_if<Stopping>(&life_); stopping && event.in_turn && !being_killed()) {
    // Turn the pending restart into a group restart. Otherwise the task would start before the prestart tasks, which
    // also run again.
    emit(now, event.event, effects);
    awaits_turn_ = true;
    stopping->then = {StoredRestart::in_turn, event.with_group};
  }
}

void TaskRunner::on(Now now, const FailRequested& event, Effects& effects) {
  if (dead()) return;
  state_.failed = true;
  emit(now, event.event, effects);
  on(now, KillRequested{}, effects);
}

void TaskRunner::on(Now now, const SetupFailed& event, Effects& effects) {
  if (dead()) return;
  check(!may_have_process(), "an allocation is set up before its tasks run");
  state_.failed = true;
  emit(now, task_event::setup_failure(event.reason, true), effects);
  die(now, {}, effects);
}

void TaskRunner::on(Now now, const Noted& event, Effects& effects) {
  // A task that is being stopped closes its ports and fails its checks, which is no finding.
  const std::string_view finding = model::finding_key(event.event);
  const bool is_of_run = finding == model::event_detail::closed_port || finding == model::event_detail::unhealthy_image;
  if ((is_of_run && (is_ending() || dead())) || task_event::is_known_finding(state_, event.event)) return;
  emit(now, event.event, effects);
}

void TaskRunner::on(Now now, const RestartTurnRequested& event, Effects& effects) {
  if (state_.state != TaskRunState::running || is_ending() || state_.restart_max_parallel == event.max_parallel) return;
  if (std::exchange(state_.restart_max_parallel, event.max_parallel) == 0)
    emit(now, task_event::of_source("Template", "Waiting for a turn to restart"), effects);
  else
    effects.push_back(Persist{});
}

void TaskRunner::on(Now, const ServersContacted&, Effects&) { waits_for_servers_ = false; }

void TaskRunner::on(Now now, const Deregistered&, Effects&) {
  if (awaits_deregistration()) base::get<Stopping>(life_).delay.deregistered(now.instant);
}

void TaskRunner::on(Now now, const Woken&, Effects& effects) {
  if (deadline() > now.instant) return;
  if (is<Resting>()) return launch(effects);
  Stopping& stopping = base::get<Stopping>(life_);
  if (stopping.stage == Stopping::Stage::delayed) return signal(now, effects);
  check(stopping.stage == Stopping::Stage::signalled,
        "a task is force-killed only once, after its kill signal was sent");
  stopping.stage = Stopping::Stage::forced;
  stopping.kill_at = Instant::never();
  effects.push_back(KillNow{});
}

void TaskRunner::launch(Effects& effects) {
  check(is<Waiting>() || is<Resting>(), "a run begins only after the previous run has ended");
  life_ = Preparing{};
  effects.push_back(Prepare{});
}

void TaskRunner::ended(Now now, const task_event::Exit& exit, bool success, Effects& effects) {
  check(may_have_process(), "only a task that was started can exit");
  emit(now, task_event::terminated(exit), effects);
  if (being_killed()) return die_killed(now, effects);
  const StoredRestart then = ordered_restart().restart;
  if (then == StoredRestart::in_turn)
    wait_for_turn(now, effects);
  else if (then == StoredRestart::at_once)
    start_again(now, "", {}, effects);
  else
    decide(now, {.success = success}, effects);
}

void TaskRunner::decide(Now now, const RunEnd& end, Effects& effects) {
  const RestartDecision decision = restarts_.decide(end, now.wall, rng_);
  if (decision.outcome == RestartDecision::Outcome::restart)
    return start_again(now, decision.reason, decision.delay, effects);
  effects.push_back(NotRestarting{decision.reason});
  if (decision.outcome == RestartDecision::Outcome::give_up) {
    state_.failed = true;
    emit(now, task_event::not_restarting(decision.reason), effects);
  }
  die(now, {}, effects);
}

void TaskRunner::start_again(Now now, const std::string& reason, Duration delay, Effects& effects) {
  life_ = Resting{now.instant + delay};
  state_.state = TaskRunState::pending;
  ++state_.restarts;
  ++counts_.restarts;
  state_.last_restart = now.wall;
  effects.push_back(Restarting{reason, delay});
  emit(now, task_event::restarting(delay, reason), effects);
}

// Makes the task wait for Begin as part of a group restart. An operator requested the restart, so the task does not
// wait for the servers.
void TaskRunner::wait_for_turn(Now now, Effects& effects) {
  awaits_turn_ = true;
  waits_for_servers_ = false;
  state_.failed = false;
  state_.finished_at = {};
  start_again(now, "", {}, effects);
  life_ = Waiting{};
}

void TaskRunner::begin_stop(Now now, Ending then, KillRequested how, Effects& effects) {
  check(is<Running>(), "a stop begins only in state Running");
  const bool unlists_group = then.with_group || (config_.restart_unlists_group && then.restart != StoredRestart::none);
  const Duration delay = config_.shutdown_delay + (unlists_group ? config_.group_shutdown_delay : Duration{});
  life_ = Stopping{
      base::get<Running>(life_).handle, then, {now.instant, delay, config_.has_services && !how.is_deregistered}};
  if (delay > Duration{})
    emit(now,
         how.no_shutdown_delay ? task_event::skipping_shutdown_delay(delay)
                               : task_event::waiting_for_shutdown_delay(delay),
         effects);
  if (how.no_shutdown_delay || deadline() <= now.instant) signal(now, effects);
}

void TaskRunner::signal(Now now, Effects& effects) {
  auto* const stopping = base::get_if<Stopping>(&life_);
  check(stopping != nullptr && stopping->stage == Stopping::Stage::delayed,
        "the kill signal is sent only once per run");
  stopping->stage = Stopping::Stage::signalled;
  stopping->kill_at = now.instant + config_.kill_timeout;
  effects.push_back(SendSignal{config_.kill_signal});
}

void TaskRunner::die_killed(Now now, Effects& effects) {
  emit(now, task_event::killed(), effects);
  die(now, {.was_killed = true}, effects);
}

void TaskRunner::die(Now now, Dead how, Effects& effects) {
  check(!dead(), "a dead task cannot enter state Dead again");
  life_ = how;
  state_.state = TaskRunState::dead;
  state_.finished_at = now.wall;
  ++(state_.failed ? counts_.failures : counts_.completions);
  effects.push_back(Persist{});
}

void TaskRunner::emit(Now now, model::TaskEvent event, Effects& effects) {
  event.time = now.wall.unix_ns;
  task_event::append(state_, event);
  effects.push_back(Emitted{std::move(event)});
  effects.push_back(Persist{});
}

}  // namespace core::client
