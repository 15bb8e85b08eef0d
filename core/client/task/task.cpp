#include "core/client/task/task.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/network/names.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/options.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/client/task/secret_references.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/text.hpp"

namespace core::client {
namespace {

constexpr drivers::Abilities no_abilities{};
constexpr Duration default_kill_timeout = 5s;
constexpr Duration slow_recovery = 2s;
constexpr Duration slow_start = 5min;                 // it may have to pull an image
constexpr std::string_view stored_variable = "env:";  // in StoredTask::steps, before "NAME=value"

Variables stored_variables(const StoredTask& stored) {
  Variables out;
  for (std::string_view entry : stored.steps) {
    if (!entry.starts_with(stored_variable) || !entry.contains('=')) continue;
    entry.remove_prefix(stored_variable.size());
    out.emplace(entry.substr(0, entry.find('=')), entry.substr(entry.find('=') + 1));
  }
  return out;
}

TaskRunner::Config runner_config(const Config& client, const Placement& placement, const model::Task& task) {
  TaskRunner::Config config;
  config.restart = restart_policy_of(*placement.group, task);
  config.restart_on_success = restarts_on_success(placement.alloc.job->type, task);
  config.kill_timeout = std::clamp(task.kill_timeout.value_or(default_kill_timeout), Duration{},
                                   std::max(client.max_kill_timeout, Duration{}));
  if (const drivers::Row* const driver = drivers::find_row(task.driver);
      driver != nullptr && driver->abilities.own_stop_signal)
    config.kill_signal.clear();
  if (!task.kill_signal.empty())
    config.kill_signal = task.kill_signal.starts_with("SIG") ? task.kill_signal : "SIG" + task.kill_signal;
  config.shutdown_delay = task.shutdown_delay;
  config.group_shutdown_delay = placement.group->shutdown_delay.value_or(Duration{});
  return config;
}

// Nothing where a job's words make no sense; validation has them refused, but older servers may not.
std::optional<drivers::LogLimits> log_limits_of(const model::Task& task) {
  drivers::LogLimits out;
  if (!task.log_config) return out;
  if (task.log_config->max_files < 1 || task.log_config->max_file_size_mb < 1) return std::nullopt;
  out.disabled = task.log_config->disabled;
  out.max_files = static_cast<std::uint32_t>(task.log_config->max_files);
  out.max_file_bytes = static_cast<std::uint64_t>(task.log_config->max_file_size_mb) * 1024 * 1024;
  return out;
}

world::TaskLimits limits_of(const model::Allocation& alloc, const model::Task& task, const TaskEnv& env) {
  world::TaskLimits out;
  const auto found = alloc.allocated_resources.tasks.find(task.name);
  if (found == alloc.allocated_resources.tasks.end()) return out;
  out.cpu_mhz = found->second.cpu.cpu_shares;
  out.memory_mb = found->second.memory.memory_mb;
  out.memory_max_mb = found->second.memory.memory_max_mb;
  const auto cores = env.variables().find("NOMAD_CPU_CORES");
  if (cores != env.variables().end()) out.cores = cores->second;
  return out;
}

}  // namespace

Task::Task(Turn& turn, const Facilities& facilities, const Placement& placement, const GroupNetwork& network,
           const model::Task& spec, const StoredTask& stored, bool waits_for_servers)
    : facilities_(facilities),
      placement_(placement),
      network_(network),
      spec_(&spec),
      runner_(runner_config(facilities.config, placement, spec), turn.rng.fork(), stored, waits_for_servers),
      preparation_(StoredStep(stored.steps.begin(), stored.steps.end())),
      remembered_(stored_variables(stored)),
      handle_(stored.handle) {
  carry_out(turn, runner_.first_effects());
}

void Task::update(const model::Task& spec) {
  spec_ = &spec;
  runner_.update(runner_config(facilities_.config, placement_, spec));
  if (!prepared_ || !is_running()) return;
  // Services are changed in place, and may name other secrets now.
  const std::size_t before = remembered_.size();
  remembered_.merge(secrets_in_services(place(), prepared_->env));
  has_changes_ = has_changes_ || remembered_.size() != before;
}

void Task::feed(Turn& turn, const TaskRunner::Event& event) {
  const bool was_dead = is_dead();
  if (const auto* const started = std::get_if<TaskRunner::Started>(&event)) handle_ = started->handle;
  if (std::holds_alternative<TaskRunner::Prepared>(event)) {
    remembered_ = added_variables_in_services(place(), prepared_->env);
    remembered_.merge(secrets_in_services(place(), prepared_->env));
  }
  TaskRunner::Effects effects;
  if (const auto* const failed = std::get_if<TaskRunner::StartFailed>(&event); failed != nullptr && prepared_) {
    TaskRunner::StartFailed told = *failed;
    told.error = without_secret_values(prepared_->env, std::move(told.error));
    runner_.handle(turn.now, std::move(told), effects);
  } else if (const auto* const noted = std::get_if<TaskRunner::Noted>(&event); noted != nullptr && prepared_) {
    runner_.handle(turn.now, TaskRunner::Noted{without_secret_values(prepared_->env, noted->event)}, effects);
  } else if (const auto* const step = std::get_if<TaskRunner::PrepareFailed>(&event); step != nullptr && prepared_) {
    runner_.handle(turn.now,
                   TaskRunner::PrepareFailed{without_secret_values(prepared_->env, step->event), step->recoverable},
                   effects);
  } else {
    runner_.handle(turn.now, event, effects);
  }
  carry_out(turn, effects);
  if (!was_dead && is_dead())
    carry_out(turn, TaskRunner::StopPreparing{});  // nothing is watched for a task that has ended
  else if (std::holds_alternative<TaskRunner::Started>(event) && !is_dead())
    with_steps(turn, [&](StepTurn& steps) { preparation_.started(steps); });
}

void Task::signal(Turn& turn, const std::string& signal, model::TaskEvent why) {
  note(turn, std::move(why));
  carry_out(turn, TaskRunner::SendSignal{signal});
}

void Task::input_changed(Turn& turn, StepInput input) {
  with_steps(turn, [&](StepTurn& steps) { preparation_.input_changed(steps, input); });
}

bool Task::network_ready(Turn& turn) {
  check(network_.is_ready(), "a task resumes only when its network is ready");
  if (!waits_for_network_) return false;
  carry_out(turn, TaskRunner::Prepare{});
  return true;
}

void Task::release_driver(Turn& turn) {
  check(is_dead(), "a driver forgets only a task that has ended");
  facilities_.drivers.use(turn, spec_->driver,
                          [&](drivers::Driver& driver, drivers::Out& out) { driver.forget(turn.now, key(), out); });
}

void Task::wake(Turn& turn) {
  if (is_dead()) return;
  // A container may run on while its engine does not answer. It needs its socket, tokens and templates meanwhile.
  if (serve_unfound_at_ <= turn.now.instant) {
    serve_unfound_at_ = Instant::never();
    with_steps(turn, [&](StepTurn& steps) { preparation_.started(steps); });
  }
  if (preparation_.deadline() <= turn.now.instant) with_steps(turn, [&](StepTurn& steps) { preparation_.wake(steps); });
  if (runner_.deadline() <= turn.now.instant) feed(turn, TaskRunner::Woken{});
}

Instant Task::deadline() const {
  return is_dead() ? Instant::never() : std::min({runner_.deadline(), preparation_.deadline(), serve_unfound_at_});
}

StoredTask Task::stored() const {
  StoredTask out = runner_.stored();
  StoredStep steps = preparation_.stored();
  for (const auto& [name, value] : remembered_) steps.insert(fmt::format("{}{}={}", stored_variable, name, value));
  out.steps.assign(steps.begin(), steps.end());
  return out;
}

TaskPlace Task::place() const {
  TaskPlace out = place_of(facilities_, placement_, *spec_);
  if (prepared_) out.added = &prepared_->env.added();
  out.remembered = &remembered_;
  if (is_running()) out.handle = &handle_;
  return out;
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
  TaskPlace of_run = place_of(facilities_, placement_, *spec_);  // without what an earlier run was started with
  const drivers::Row* const row = drivers::find_row(spec_->driver);
  consul::Consul* const consul_agent = facilities_.consul.get();
  if (!prepared_) prepared_.emplace(Prepared{.env = TaskEnv(of_run), .mounts = {}});
  of_run.added = &prepared_->env.added();
  std::vector<StepNews> news;
  StepTurn steps{.client = turn,
                 .host = *this,
                 .calls = facilities_.calls,
                 .place = of_run,
                 .config = facilities_.config,
                 .abilities = row == nullptr ? no_abilities : row->abilities,
                 .prepared = *prepared_,
                 .news = news,
                 .catalogue = facilities_.catalogue,
                 .consul = consul_agent == nullptr ? nullptr : &consul_agent->questions(),
                 .consul_tokens = facilities_.consul.tokens(),
                 .volumes = facilities_.volumes,
                 .counts = facilities_.step_counts,
                 .is_running = is_running()};
  const StoredStep before = preparation_.stored();
  work(steps);
  // A step may have something else to store without an event of the task's.
  has_changes_ = has_changes_ || preparation_.stored() != before;
  for (StepNews& one : news) act_on(turn, one);
}

void Task::act_on(Turn& turn, StepNews& news) {
  std::visit(
      [&]<class T>(T& said) {
        if constexpr (std::same_as<T, StepDone>)
          feed(turn, TaskRunner::Prepared{});
        else if constexpr (std::same_as<T, StepFailed>)
          feed(turn, TaskRunner::PrepareFailed{std::move(said.event), said.recoverable});
        else if constexpr (std::same_as<T, StepNoted>)
          note(turn, std::move(said.event));
        else if constexpr (std::same_as<T, RestartWanted>)
          feed(turn, TaskRunner::RestartRequested{std::move(said.event), said.by_policy});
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

// ---- what the runner asks for

void Task::carry_out(Turn& turn, const TaskRunner::Effects& effects) {
  for (const TaskRunner::Effect& effect : effects) std::visit([&](const auto& what) { carry_out(turn, what); }, effect);
  follow_wait(turn);
}

// None of these can be given up: a process may exist, and the task must not run twice.
void Task::follow_wait(Turn& turn) {
  using enum TaskRunner::Awaited;
  if (std::exchange(awaited_, runner_.awaited()) == runner_.awaited()) return;
  pending_.reset();
  const bool may_run = awaited_ == recovery && runner_.stored().run == StoredRun::running;
  serve_unfound_at_ = may_run ? turn.now.instant + slow_recovery : Instant::never();
  if (awaited_ == nothing) return;
  const char* const verb = awaited_ == start ? "start" : awaited_ == recovery ? "find" : "kill";
  pending_.emplace(turn, facilities_.calls,
                   fmt::format("the driver {} to {} {}", spec_->driver, verb, task_label(key())),
                   awaited_ == start ? slow_start : first_wait_warning);
}

void Task::carry_out(Turn& turn, const TaskRunner::Prepare&) {
  // After a reboot the network has to be made again first.
  waits_for_network_ = !network_.is_ready();
  if (waits_for_network_) return;
  prepared_.reset();
  with_steps(turn, [&](StepTurn& steps) { preparation_.begin(steps); });
}

void Task::carry_out(Turn& turn, const TaskRunner::StopPreparing&) {
  waits_for_network_ = false;
  with_steps(turn, [&](StepTurn& steps) { preparation_.stop(steps); });
}

void Task::carry_out(Turn& turn, const TaskRunner::Start&) {
  check(prepared_.has_value(), "a task is prepared before it starts");
  const auto fail = [&](std::string error, bool recoverable, bool invalid) {
    feed(turn, TaskRunner::StartFailed{std::move(error), recoverable, invalid});
  };
  const model::Node& node = facilities_.node.get();
  const auto found = node.drivers.find(spec_->driver);
  if (!facilities_.drivers.has(spec_->driver) || found == node.drivers.end() || !found->second.detected)
    return fail(fmt::format("driver \"{}\" not found on this node", spec_->driver), false, false);
  if (!found->second.healthy)
    return fail(fmt::format("driver \"{}\" is not healthy: {}", spec_->driver, found->second.health_description), true,
                false);
  const auto logs = log_limits_of(*spec_);
  if (!logs) return fail("log limits must be at least one file of 1 MB", false, true);
  const TaskEnv& env = prepared_->env;
  if (const std::string unknown = spec_->secrets.empty() ? "" : unknown_secret_in(env, spec_->config); !unknown.empty())
    return fail(fmt::format("failed to parse config: the task's secrets have no value for {}", unknown), false, true);
  boost::json::value config = env.interpolate(spec_->config);
  const model::DnsConfig dns = dns_of(place(), env, {}).value_or(model::DnsConfig{});
  if (env.has_overflowed())
    return fail(fmt::format("the values of the task's ${{...}} references are too large: the limit is {} bytes in all",
                            max_expansion_bytes),
                false, true);
  if (!may_run_as(facilities_.config.options, spec_->driver, spec_->user))
    return fail(fmt::format("running as user \"{}\" is disallowed", spec_->user), false, true);
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.start(turn.now,
                 {.key = key(),
                  .alloc = placement_.alloc,
                  .group = *placement_.group,
                  .task = *spec_,
                  .config = std::move(config),
                  .env = env.variables(),
                  .alloc_dir = fmt::format("{}/{}", facilities_.config.alloc_dir, placement_.alloc.id),
                  .mounts = prepared_->mounts,
                  .selinux_labels = selinux_labels_of(*spec_, env),
                  .limits = limits_of(placement_.alloc, *spec_, env),
                  .logs = *logs,
                  .network_namespace = network_.path(),
                  .hostname = hostname_of(place()),
                  .dns = dns},
                 out);
  });
}

void Task::carry_out(Turn& turn, const TaskRunner::Recover& recover) {
  const bool has_driver = facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.recover(turn.now, key(), recover.handle, log_limits_of(*spec_).value_or(drivers::LogLimits{}), out);
  });
  if (!has_driver) turn.tell(world::TaskLost{key(), fmt::format("no driver \"{}\"", spec_->driver)});
}

void Task::carry_out(Turn& turn, const TaskRunner::SendSignal& send_signal) {
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.signal(turn.now, key(), send_signal.signal, out);
  });
}

void Task::carry_out(Turn& turn, const TaskRunner::KillNow&) {
  facilities_.drivers.use(turn, spec_->driver,
                          [&](drivers::Driver& driver, drivers::Out& out) { driver.kill(turn.now, key(), out); });
}

void Task::carry_out(Turn& turn, const TaskRunner::Emitted& emitted) {
  log(turn, "Task event",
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
