#include "core/client/task/task.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "core/base/log_lines.hpp"
#include "core/client/alloc/lifecycle.hpp"
#include "core/client/alloc/shared_cores.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/task/dynamic_users.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/client/task/secret_references.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/text.hpp"
#include "core/model/core_ranges.hpp"
#include "core/model/event_reason.hpp"
#include "core/model/task_findings.hpp"

namespace core::client {
namespace {

constexpr drivers::Abilities no_abilities{};
constexpr Duration default_kill_timeout = 5s;
constexpr Duration slow_recovery = 2s;
constexpr Duration driver_timeout = 5min;      // how long a start waits for the container engine or the plugin
constexpr Duration engine_restart_time = 30s;  // a longer wait lets the allocation move to another node
constexpr Duration first_port_test = 10s;      // most programs listen within this time of their start
constexpr Duration port_test_interval = 30s;
constexpr Duration slow_start = 5min;                    // a start may include an image pull
constexpr std::string_view stored_variable = "env:";     // prefix of "NAME=value" in StoredTask::steps
constexpr std::string_view stored_user = "user:";        // prefix of the dynamic user's ID there
constexpr std::string_view stored_restart = "restart:";  // prefix of RestartGate::reason() there

Variables stored_variables(const StoredTask& stored) {
  Variables out;
  for (std::string_view entry : stored.steps) {
    if (!entry.starts_with(stored_variable) || !entry.contains('=')) continue;
    entry.remove_prefix(stored_variable.size());
    out.emplace(entry.substr(0, entry.find('=')), entry.substr(entry.find('=') + 1));
  }
  return out;
}

std::optional<std::int32_t> stored_dynamic_user(const StoredTask& stored) {
  for (const std::string& entry : stored.steps) {
    std::int32_t id = 0;
    if (entry.starts_with(stored_user) &&
        std::from_chars(entry.data() + stored_user.size(), entry.data() + entry.size(), id).ec == std::errc{})
      return id;
  }
  return std::nullopt;
}

TaskRunner::Config runner_config(const Facilities& facilities, const Placement& placement, const model::Task& task) {
  TaskRunner::Config config;
  config.restart = restart_policy_of(*placement.group, task);
  config.restart_on_success = restarts_on_success(placement.alloc.job->type, task);
  config.kill_timeout = std::clamp(task.kill_timeout.value_or(default_kill_timeout), Duration{},
                                   std::max(facilities.config.max_kill_timeout, Duration{}));
  if (const drivers::Row* const driver = facilities.drivers.rows().find(task.driver);
      driver != nullptr && driver->abilities.own_stop_signal)
    config.kill_signal.clear();
  if (!task.kill_signal.empty())
    config.kill_signal = task.kill_signal.starts_with("SIG") ? task.kill_signal : "SIG" + task.kill_signal;
  config.shutdown_delay = task.shutdown_delay;
  config.group_shutdown_delay = group_shutdown_delay(*placement.group, facilities.config.private_services.enabled);
  config.has_services = has_any_service(*placement.group);
  const bool rolls = std::ranges::any_of(task.templates, [](const auto& one) { return one.max_parallel > 0; });
  config.restart_unlists_group = std::ranges::any_of(placement.group->services, [&](const model::Service& service) {
    return (service.only_serving || rolls) && (has_hook(task, "") || service.task_name == task.name);
  });
  // The rules of short names have only serving instances, so the restart of any main task unlists the group.
  if (facilities.config.private_services.enabled && !placement.group->shutdown_delay && has_hook(task, ""))
    config.restart_unlists_group = true;
  return config;
}

TaskRunner::Event filtered(const SecretFilter& secrets, TaskRunner::Event event) {
  base::visit(
      [&](auto& one) {
        if constexpr (requires { one.event; }) one.event = secrets.apply(std::move(one.event));
        if constexpr (requires { one.error; }) one.error = secrets.apply(std::move(one.error));
      },
      event);
  return event;
}

}  // namespace

Task::Task(Turn& turn, const Facilities& facilities, const Placement& placement, const GroupNetwork& network,
           const model::Task& spec, const StoredTask& stored, bool waits_for_servers)
    : facilities_(facilities),
      placement_(placement),
      network_(network),
      spec_(&spec),
      runner_(runner_config(facilities, placement, spec), turn.rng.fork(), stored, waits_for_servers),
      preparation_(StoredStep(stored.steps.begin(), stored.steps.end())),
      restart_gate_(facilities.calls, key(), [this](Turn& next, const TaskRunner::Event& event) { feed(next, event); }),
      remembered_(stored_variables(stored)),
      handle_(stored.handle),
      dynamic_user_(stored_dynamic_user(stored)) {
  if (dynamic_user_) facilities.dynamic_users.restore(*dynamic_user_);
  for (const std::string& entry : stored.steps)
    if (entry.starts_with(stored_restart)) restart_gate_.hold(turn.now.instant, entry.substr(stored_restart.size()));
  carry_out(turn, runner_.first_effects());
}

const drivers::Abilities& Task::abilities() const {
  const drivers::Row* const row = facilities_.drivers.rows().find(spec_->driver);
  return row == nullptr ? no_abilities : row->abilities;
}

void Task::update(const model::Task& spec) {
  spec_ = &spec;
  runner_.update(runner_config(facilities_, placement_, spec));
  // A task that is still being prepared starts with the new variables.
  if (prepared_ && !is_running()) prepared_->env.provide(place(), {});
  if (!prepared_ || !is_running()) return;
  // Services are updated in place and may now refer to different secrets.
  const std::size_t before = remembered_.size();
  remembered_.merge(secrets_in_services(place(), prepared_->env));
  has_changes_ = has_changes_ || remembered_.size() != before;
}

void Task::feed(Turn& turn, const TaskRunner::Event& event) {
  const bool was_dead = is_dead();
  if (const auto* const started = base::get_if<TaskRunner::Started>(&event)) handle_ = started->handle;
  if (base::holds_alternative<TaskRunner::Prepared>(event)) {
    remembered_ = added_variables_in_services(place(), prepared_->env);
    remembered_.merge(secrets_in_services(place(), prepared_->env));
  }
  if (base::holds_alternative<TaskRunner::Persisted>(event) && !runner_.has_process() &&
      runner_.awaited() == TaskRunner::Awaited::nothing && std::exchange(has_unstored_run_, false))
    facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
      driver.exit_stored(turn.now, key(), out);
    });
  TaskRunner::Effects effects;
  if (const auto* const exited = base::get_if<TaskRunner::Exited>(&event)) {
    runner_.handle(turn.now,
                   TaskRunner::Exited{exited->exit_code, exited->signal, exited->oom_killed, was_interrupted(*exited)},
                   effects);
  } else {
    runner_.handle(turn.now, filtered(secrets_, event), effects);
  }
  if (!is_running() || runner_.is_ending()) restart_gate_.drop();
  if (base::holds_alternative<TaskRunner::Persisted>(event)) restart_gate_.persisted(turn);
  if (const auto* const failed = base::get_if<TaskRunner::PersistFailed>(&event))
    restart_gate_.persist_failed(turn, failed->error);
  carry_out(turn, effects);
  if (!was_dead && is_dead()) {
    carry_out(turn, TaskRunner::StopPreparing{});  // stop the watches of a dead task
  } else if (base::holds_alternative<TaskRunner::Started>(event) && !is_dead()) {
    port_test_at_ = turn.now.instant + first_port_test;
    follow_shared_cores(turn);
    with_steps(turn, [&](StepTurn& steps) { preparation_.started(steps); });
  }
}

// Returns true if a shutdown caused the exit. If the task's supervisor cannot report shutdowns, an exit from before the
// last reboot is assumed to be caused by one.
bool Task::was_interrupted(const TaskRunner::Exited& exited) const {
  const bool is_unsure =
      runner_.awaited() == TaskRunner::Awaited::recovery && handle_.pid != 0 && !handle_.reports_shutdown;
  return exited.interrupted || (is_unsure && !facilities_.boot_id.empty() && handle_.boot_id != facilities_.boot_id);
}

world::TaskLimits Task::limits() const {
  const auto& tasks = placement_.alloc.allocated_resources.tasks;
  const auto found = tasks.find(spec_->name);
  world::TaskLimits out;
  if (found != tasks.end()) {
    out.cpu_mhz = found->second.cpu.cpu_shares;
    out.cores = model::core_ranges(found->second.cpu.reserved_cores);
    out.memory_mb = found->second.memory.memory_mb;
    out.memory_max_mb = found->second.memory.memory_max_mb;
  }
  if (out.cores.empty()) out.shared_cores = facilities_.shared_cores.get();
  return out;
}

world::TaskStop Task::stop() const { return {runner_.config().kill_signal, runner_.config().kill_timeout}; }

// Updates the task's limits when the shared cores change. After an agent restart the limits are always reapplied once,
// because they may have been changed externally.
void Task::follow_shared_cores(Turn& turn) {
  if (!runner_.has_process()) return;
  world::AdjustTask wanted{key(), limits()};
  const std::optional<std::string> had = std::exchange(shared_cores_, wanted.limits.shared_cores);
  if (had == shared_cores_) return;
  if (!had && (abilities().is_external || (handle_.pid != 0 && !handle_.reports_shutdown))) wanted.stop = stop();
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.adjust(turn.now, std::move(wanted), out);
  });
}

void Task::signal(Turn& turn, const std::string& signal, model::TaskEvent why) {
  note(turn, std::move(why));
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.signal(turn.now, key(), signal, out);
  });
}

void Task::input_changed(Turn& turn, StepInput input) {
  with_steps(turn, [&](StepTurn& steps) { preparation_.input_changed(steps, input); });
}

void Task::follow_restart_turn(Turn& turn, const model::RestartTurn* before) {
  if (runner_.state().restart_max_parallel == 0) return;
  const auto& given = placement_.alloc.desired_transition.restart_turn;
  if (given != nullptr && !given->halted.empty() && (before == nullptr || before->halted != given->halted))
    note(turn, task_event::of_source("Template",
                                     model::event_text(model::EventReason::rolling_restart_halted, given->halted)));
  input_changed(turn, StepInput::restart_turn);
}

bool Task::has_restart_turn() const {
  const auto& given = placement_.alloc.desired_transition.restart_turn;
  if (given == nullptr) return false;
  const auto own = given->tasks.find(spec_->name);
  return own != given->tasks.end() && own->second == runner_.state().restarts;
}

bool Task::waits_for_driver() const {
  const bool is_time_over = driver_awaited_until_ == Instant::never();
  return !facilities_.drivers.is_detected(spec_->driver) || (!is_time_over && facilities_.drivers.is_away(*spec_));
}

void Task::end_wait_for_driver() {
  driver_awaited_until_.reset();
  engine_overdue_at_ = Instant::never();
  is_engine_overdue_ = false;
}

bool Task::has_lost_its_engine() const { return is_engine_overdue_ && facilities_.drivers.is_away(*spec_); }

bool Task::port_checked(Turn& turn, std::int32_t port, bool is_answered) {
  if (!is_running() || runner_.is_ending() || handle_.container.empty()) return false;
  if (is_answered) {
    const auto open = model::open_findings(runner_.state());
    const auto closed = open.find(model::event_detail::closed_port);
    if (closed == open.end() || closed->second.details.at(closed->first) != std::to_string(port)) return false;
    note(turn,
         task_event::driver_message(fmt::format("The container answers on port {}", port), {{closed->first, ""}}));
    return true;
  }
  if (turn.now.instant < port_test_at_) return false;
  port_test_at_ = turn.now.instant + port_test_interval;
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.test_port(turn.now, key(), port, out);
  });
  return false;
}

bool Task::prepare_if_possible(Turn& turn) {
  if (!waits_to_prepare_ || prefetch_.is_busy()) return false;
  if (waits_for_driver()) {
    if (driver_awaited_until_ || !facilities_.drivers.is_detected(spec_->driver)) return false;
    driver_awaited_until_ = turn.now.instant + driver_timeout;
    if (abilities().is_external) {
      note(turn, task_event::driver_message("Waiting for the driver's plugin to respond", {}));
    } else {
      engine_overdue_at_ = turn.now.instant + engine_restart_time;
      note(turn, task_event::driver_message("Waiting for the container engine to respond",
                                            {{model::event_detail::engine_unreachable, "true"}}));
    }
    return true;
  }
  if (driver_awaited_until_ != Instant::never()) end_wait_for_driver();
  if (!network_.admits_tasks()) return false;
  waits_to_prepare_ = false;
  prepared_.reset();
  if (take_dynamic_user(turn))
    with_steps(turn, [&](StepTurn& steps) { preparation_.begin(steps); });
  else
    feed(turn, TaskRunner::PrepareFailed{task_event::setup_failure("no user ID of client.users is free", false), true});
  return true;
}

void Task::release_driver(Turn& turn) {
  check(is_dead(), "only a dead task is released from its driver");
  if (dynamic_user_) facilities_.dynamic_users.release(*std::exchange(dynamic_user_, std::nullopt));
  const bool has_driver = facilities_.drivers.use(
      turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) { driver.forget(turn.now, key(), out); });
  // After a restart of the agent, the task's plugin may not have told its name yet.
  if (!has_driver && !facilities_.drivers.is_detected(spec_->driver))
    turn.out.emplace_back(world::ReleasePluginTask{key()});
}

void Task::wake(Turn& turn) {
  if (is_dead()) return;
  // If recovery is slow, assume that the task is running and resume its steps. A container may keep running while its
  // engine is unresponsive, and still needs its API socket, tokens and templates.
  if (assume_running_at_ <= turn.now.instant) {
    assume_running_at_ = Instant::never();
    // The steps depend on the driver's abilities.
    if (waits_to_recover_)
      note(turn, task_event::driver_message("Waiting for the driver's plugin to start", {}));
    else
      with_steps(turn, [&](StepTurn& steps) { preparation_.started(steps); });
  }
  if (driver_awaited_until_ && *driver_awaited_until_ <= turn.now.instant) driver_awaited_until_ = Instant::never();
  if (engine_overdue_at_ <= turn.now.instant) {
    engine_overdue_at_ = Instant::never();
    is_engine_overdue_ = true;
    note(turn, task_event::driver_message(
                   "The container engine has not responded for " + describe::duration_text(engine_restart_time), {}));
  }
  if (prefetch_.retry_at <= turn.now.instant) prefetch_.retry_at = Instant::never();
  if (restart_gate_.wake(turn)) has_changes_ = true;
  if (preparation_.deadline() <= turn.now.instant) with_steps(turn, [&](StepTurn& steps) { preparation_.wake(steps); });
  if (runner_.deadline() <= turn.now.instant) feed(turn, TaskRunner::Woken{});
}

Instant Task::deadline() const {
  return is_dead()
             ? Instant::never()
             : std::min({runner_.deadline(), preparation_.deadline(), restart_gate_.deadline(), prefetch_.retry_at,
                         assume_running_at_, engine_overdue_at_, driver_awaited_until_.value_or(Instant::never())});
}

StoredTask Task::stored() const {
  StoredTask out = runner_.stored();
  StoredStep steps = preparation_.stored();
  for (const auto& [name, value] : remembered_) steps.insert(fmt::format("{}{}={}", stored_variable, name, value));
  std::erase_if(steps, [](const std::string& entry) {
    return entry.starts_with(stored_user) || entry.starts_with(stored_restart);
  });
  if (const auto reason = restart_gate_.reason()) steps.insert(fmt::format("{}{}", stored_restart, *reason));
  if (dynamic_user_) steps.insert(fmt::format("{}{}", stored_user, *dynamic_user_));
  out.steps.assign(steps.begin(), steps.end());
  return out;
}

TaskPlace Task::place() const {
  TaskPlace out = place_of(facilities_, placement_, *spec_);
  if (prepared_) out.added = &prepared_->env.added();
  out.remembered = &remembered_;
  out.dynamic_user = dynamic_user_;
  if (is_running()) out.handle = &handle_;
  out.has_network_namespace = !network_.path().empty();
  return out;
}

// Also redacts `remembered_`. After an agent restart, checks may use stored secrets that no step has added to the
// filter yet.
std::string Task::without_secrets(std::string text) const {
  SecretFilter named;
  for (const auto& [name, value] : remembered_) named.add(value);
  return named.apply(secrets_.apply(std::move(text)));
}

void Task::log(Turn& turn, std::string message, std::vector<world::LogField> fields) const {
  fields.insert(fields.begin(), {{"alloc_id", placement_.alloc.id}, {"task", spec_->name}});
  turn.log(world::LogLevel::info, std::move(message), std::move(fields), "client.alloc_runner.task_runner");
}

// ---- the steps

void Task::enter(Turn& turn, Work work) {
  with_steps(turn, [&](StepTurn& steps) {
    work(steps);
    preparation_.go_on(steps);
  });
  turn.tell(AllocProgressed{placement_.alloc.id});
}

void Task::with_steps(Turn& turn, Work work) {
  TaskPlace of_run = place_of(facilities_, placement_, *spec_);  // excludes values from earlier runs
  of_run.has_network_namespace = !network_.path().empty();
  of_run.dynamic_user = dynamic_user_;
  consul::Consul* const consul_agent = facilities_.consul.get();
  if (!prepared_) prepared_.emplace(Prepared{.env = TaskEnv(of_run), .mounts = {}});
  of_run.added = &prepared_->env.added();
  std::vector<StepNews> news;
  StepTurn steps{.client = turn,
                 .host = *this,
                 .calls = facilities_.calls,
                 .place = of_run,
                 .config = facilities_.config,
                 .abilities = abilities(),
                 .prepared = *prepared_,
                 .news = news,
                 .catalogue = facilities_.catalogue,
                 .consul = consul_agent == nullptr ? nullptr : &consul_agent->questions(),
                 .consul_tokens = facilities_.consul.tokens(),
                 .volumes = facilities_.volumes,
                 .devices = facilities_.devices,
                 .counts = facilities_.step_counts,
                 .secrets = secrets_,
                 .is_running = is_running(),
                 .has_restart_turn = has_restart_turn()};
  const StoredStep before = preparation_.stored();
  work(steps);
  // A step's stored state can change without a task event.
  has_changes_ = has_changes_ || preparation_.stored() != before;
  for (StepNews& one : news) act_on(turn, one);
}

void Task::act_on(Turn& turn, StepNews& news) {
  if (prefetch_.stage == Prefetch::Stage::artifacts) {
    if (base::holds_alternative<StepDone>(news)) return prefetch_image(turn);
    if (const auto* const failure = base::get_if<StepFailed>(&news)) return prefetch_failed(turn, *failure);
  }
  base::visit(
      [&]<class T>(T& said) {
        if constexpr (std::same_as<T, StepDone>)
          feed(turn, TaskRunner::Prepared{plan_run(turn)});
        else if constexpr (std::same_as<T, StepFailed>)
          feed(turn, TaskRunner::PrepareFailed{std::move(said.event), said.recoverable});
        else if constexpr (std::same_as<T, StepNoted>)
          note(turn, std::move(said.event));
        else if constexpr (std::same_as<T, RestartWanted>)
          restart(turn, std::move(said));
        else if constexpr (std::same_as<T, RestartTurnWanted>)
          feed(turn, TaskRunner::RestartTurnRequested{said.max_parallel});
        else if constexpr (std::same_as<T, FailWanted>)
          feed(turn, TaskRunner::FailRequested{std::move(said.event)});
        else if constexpr (std::same_as<T, SignalWanted>)
          signal(turn, said.signal, std::move(said.event));
        else if constexpr (std::same_as<T, CredentialsChanged>)
          input_changed(turn, StepInput::credentials);
        else
          facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
            driver.run(turn.now, std::move(said.program), out);
          });
      },
      news);
}

// A restart by policy is for a task that does not work, so nothing is gained by keeping it.
void Task::restart(Turn& turn, RestartWanted wanted) {
  if (wanted.by_policy || !is_running() || runner_.is_ending())
    return feed(turn, TaskRunner::RestartRequested{std::move(wanted.event), wanted.by_policy});
  restart_gate_.hold(turn.now.instant, wanted.event.restart_reason);
  has_changes_ = true;
}

// ---- TaskRunner effects

void Task::carry_out(Turn& turn, const TaskRunner::Effects& effects) {
  for (const TaskRunner::Effect& effect : effects)
    base::visit([&](const auto& what) { carry_out(turn, what); }, effect);
  follow_wait(turn);
}

// Tracks which driver event the task is waiting for. The wait has no timeout, because the process may exist and
// starting another would run the task twice.
void Task::follow_wait(Turn& turn) {
  using enum TaskRunner::Awaited;
  if (std::exchange(awaited_, runner_.awaited()) == runner_.awaited()) return;
  pending_.reset();
  const bool may_run = awaited_ == recovery && runner_.stored().run == StoredRun::running;
  assume_running_at_ = may_run ? turn.now.instant + slow_recovery : Instant::never();
  if (awaited_ == nothing) return;
  const char* const verb = awaited_ == start ? "start" : awaited_ == recovery ? "find" : "kill";
  pending_.emplace(turn, facilities_.calls,
                   fmt::format("the {} driver to {} {}", spec_->driver, verb, task_label(key())),
                   awaited_ == start ? slow_start : first_wait_warning);
}

void Task::carry_out(Turn&, const TaskRunner::Prepare&) { waits_to_prepare_ = true; }

void Task::carry_out(Turn& turn, const TaskRunner::StopPreparing&) {
  prefetch_ = {};
  waits_to_prepare_ = false;
  end_wait_for_driver();
  with_steps(turn, [&](StepTurn& steps) { preparation_.stop(steps); });
}

void Task::carry_out(Turn& turn, const TaskRunner::SendSignal& send_signal) {
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.stop(turn.now, key(), {send_signal.signal, runner_.config().kill_timeout}, out);
  });
}

void Task::carry_out(Turn& turn, const TaskRunner::KillNow&) {
  facilities_.drivers.use(turn, spec_->driver,
                          [&](drivers::Driver& driver, drivers::Out& out) { driver.kill(turn.now, key(), out); });
}

void Task::carry_out(Turn& turn, const TaskRunner::Emitted& emitted) {
  log(turn, log_line::task_event,
      {{"type", emitted.event.type},
       {"msg", emitted.event.display_message},
       {"failed", emitted.event.fails_task ? "true" : "false"}});
}

void Task::carry_out(Turn& turn, const TaskRunner::Restarting& restarting) {
  log(turn, "restarting task", {{"reason", restarting.reason}, {"delay", describe::duration_text(restarting.delay)}});
}

void Task::carry_out(Turn& turn, const TaskRunner::NotRestarting& not_restarting) {
  log(turn, "not restarting task", {{"reason", not_restarting.reason}});
}

}  // namespace core::client
