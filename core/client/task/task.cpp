// What the tasks of an allocation want done: steps before a start, drivers, log lines.
#include <algorithm>

#include <fmt/format.h>

#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/alloc/lifecycle.hpp"
#include "core/client/options.hpp"
#include "core/client/task/task_env.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/text.hpp"

namespace core::client {
namespace {

constexpr drivers::Abilities no_abilities{};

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

void AllocRunner::feed(Turn& turn, const std::string& name, Task& task, const TaskRunner::Event& event) {
  const bool was_dead = task.runner.dead();
  TaskRunner::Effects effects;
  task.runner.handle(turn.now, event, effects);
  carry_out(turn, name, task, effects);
  // Nothing is followed for a task that has ended.
  if (!was_dead && task.runner.dead())
    with_steps(turn, name, task, [&](StepTurn& steps) { task.preparation.stop(steps); });
}

void AllocRunner::carry_out(Turn& turn, const std::string& name, Task& task, const TaskRunner::Effects& effects) {
  const world::TaskKey key{alloc_.id, name};
  drivers::Driver* const driver = turn.drivers.find(task.spec->driver);
  drivers::Out out = turn.drivers.out(turn.out);
  for (const TaskRunner::Effect& effect : effects)
    std::visit(
        [&]<class T>(const T& what) {
          if constexpr (std::same_as<T, TaskRunner::Persist>) {
            task.unsaved = needs_write_ = true;
          } else if constexpr (std::same_as<T, TaskRunner::Prepare>) {
            // After the machine was started anew it has to be made again first.
            task.waits_for_network = network_ && !network_->is_up();
            if (!task.waits_for_network) prepare(turn, name, task);
          } else if constexpr (std::same_as<T, TaskRunner::StopPreparing>) {
            task.waits_for_network = false;
            with_steps(turn, name, task, [&](StepTurn& steps) { task.preparation.stop(steps); });
          } else if constexpr (std::same_as<T, TaskRunner::Start>) {
            start(turn, name, task);
          } else if constexpr (std::same_as<T, TaskRunner::Recover>) {
            if (driver == nullptr)
              out.news.emplace_back(world::TaskLost{key, fmt::format("no driver \"{}\"", task.spec->driver)});
            else
              driver->recover(turn.now, key, what.handle, log_limits_of(*task.spec).value_or(drivers::LogLimits{}),
                              out);
          } else if constexpr (std::same_as<T, TaskRunner::SendSignal>) {
            if (driver != nullptr) driver->signal(turn.now, key, what.signal, out);
          } else if constexpr (std::same_as<T, TaskRunner::KillNow>) {
            if (driver != nullptr) driver->kill(turn.now, key, out);
          } else {
            tell(turn, name, task, effect);
          }
        },
        effect);
}

void AllocRunner::tell(Turn& turn, const std::string& name, Task&, const TaskRunner::Effect& effect) {
  using world::LogLevel;
  if (const auto* emitted = std::get_if<TaskRunner::Emitted>(&effect))
    return log(turn, name, LogLevel::info, "Task event",
               {{"type", emitted->event.type},
                {"msg", emitted->event.display_message},
                {"failed", emitted->event.fails_task ? "true" : "false"}});
  if (const auto* restarting = std::get_if<TaskRunner::Restarting>(&effect))
    return log(turn, name, LogLevel::info, "restarting task",
               {{"reason", restarting->reason}, {"delay", describe::duration_text(restarting->delay)}});
  if (const auto* not_restarting = std::get_if<TaskRunner::NotRestarting>(&effect))
    log(turn, name, LogLevel::info, "not restarting task", {{"reason", not_restarting->reason}});
}

void AllocRunner::log(Turn& turn, const std::string& name, world::LogLevel level, std::string message,
                      std::vector<world::LogField> fields) const {
  fields.insert(fields.begin(), {{"alloc_id", alloc_.id}, {"task", name}});
  turn.out.push_back(world::Logged{level, "client.alloc_runner.task_runner", std::move(message), std::move(fields)});
}

TaskPlace AllocRunner::place_of(const Turn& turn, const Task& task) const {
  const drivers::Row* const row = drivers::find_row(task.spec->driver);
  return {.alloc = alloc_,
          .group = *group_,
          .task = *task.spec,
          .node = turn.node,
          .region = turn.config.region,
          .alloc_dir = turn.config.alloc_dir,
          .files = row == nullptr ? drivers::Files::host : row->abilities.files,
          .host_env = &turn.host_env,
          .cgroup_parent = turn.config.cgroup_parent};
}

// Runs `what` with the steps' view of the task, and does what they want of it.
template <class Do>
void AllocRunner::with_steps(Turn& turn, const std::string& name, Task& task, Do what) {
  const TaskPlace place = place_of(turn, task);
  const drivers::Row* const row = drivers::find_row(task.spec->driver);
  if (!task.prepared) task.prepared.emplace(Prepared{.env = TaskEnv(place), .mounts = {}});
  std::vector<StepNews> news;
  StepTurn steps{.now = turn.now,
                 .place = place,
                 .config = turn.config,
                 .abilities = row == nullptr ? no_abilities : row->abilities,
                 .prepared = *task.prepared,
                 .work = turn.work,
                 .catalogue = turn.catalogue,
                 .consul = turn.consul,
                 .rng = turn.rng,
                 .out = turn.out,
                 .news = news,
                 .counts = &turn.step_counts,
                 .volumes = turn.volumes};
  what(steps);
  for (StepNews& one : news)
    std::visit(
        [&]<class T>(T& said) {
          if constexpr (std::same_as<T, StepDone>) {
            feed(turn, name, task, TaskRunner::Prepared{});
          } else if constexpr (std::same_as<T, StepFailed>) {
            feed(turn, name, task, TaskRunner::PrepareFailed{std::move(said.event), said.recoverable});
          } else if constexpr (std::same_as<T, StepNoted>) {
            feed(turn, name, task, TaskRunner::Noted{std::move(said.event)});
          } else if constexpr (std::same_as<T, RestartWanted>) {
            feed(turn, name, task, TaskRunner::RestartRequested{std::move(said.event), said.by_policy});
          } else if constexpr (std::same_as<T, FailWanted>) {
            feed(turn, name, task, TaskRunner::FailRequested{std::move(said.event)});
          } else if constexpr (std::same_as<T, RunWanted>) {
            drivers::Out out = turn.drivers.out(turn.out);
            if (drivers::Driver* const driver = turn.drivers.find(task.spec->driver))
              driver->run(turn.now, std::move(said.program), out);
          } else {
            feed(turn, name, task, TaskRunner::Noted{std::move(said.event)});
            drivers::Out out = turn.drivers.out(turn.out);
            if (drivers::Driver* const driver = turn.drivers.find(task.spec->driver))
              driver->signal(turn.now, {alloc_.id, name}, said.signal, out);
          }
        },
        one);
}

void AllocRunner::told(Turn& turn, const std::string& wanted, const std::string& signal) {
  for (auto& [name, task] : tasks_) {
    if ((!wanted.empty() && name != wanted) || task.runner.state().state != model::TaskRunState::running) continue;
    if (signal.empty()) {
      feed(turn, name, task,
           TaskRunner::RestartRequested{task_event::restart_signaled(
               wanted.empty() ? "User requested running tasks to restart" : "User requested task to restart")});
      continue;
    }
    feed(turn, name, task, TaskRunner::Noted{task_event::signaling(signal, "")});
    drivers::Out out = turn.drivers.out(turn.out);
    if (drivers::Driver* const driver = turn.drivers.find(task.spec->driver))
      driver->signal(turn.now, {alloc_.id, name}, signal, out);
  }
  settle(turn);
}

void AllocRunner::begin_again(Turn& turn) {
  if (killing_ || tasks_ended()) return;
  const model::TaskEvent why = task_event::restart_signaled("User requested all tasks to restart");
  for (auto& [name, task] : tasks_)
    if (!is_poststop(*task.spec)) feed(turn, name, task, TaskRunner::RestartRequested{.event = why, .in_turn = true});
  settle(turn);
}

void AllocRunner::prepare(Turn& turn, const std::string& name, Task& task) {
  task.prepared.reset();
  with_steps(turn, name, task, [&](StepTurn& steps) { task.preparation.begin(steps); });
}

void AllocRunner::go_on_preparing(Turn& turn, const std::string& name, Task& task, const WorkAnswer* answer) {
  with_steps(turn, name, task, [&](StepTurn& steps) {
    if (answer == nullptr)
      task.preparation.wake(steps);
    else
      task.preparation.handle(steps, *answer);
  });
}

void AllocRunner::steps_hear_of_start(Turn& turn, const std::string& name, Task& task) {
  with_steps(turn, name, task, [&](StepTurn& steps) { task.preparation.started(steps); });
}

void AllocRunner::work_done(Turn& turn, const std::string& name, const WorkAnswer& answer) {
  if (name.empty()) {
    const auto* const ran = std::get_if<world::ProgramRan>(&answer);
    if (!(network_ && network_->handle(turn, answer)) && ran != nullptr) migrated(turn, *ran);
    return settle(turn);
  }
  const auto found = tasks_.find(name);
  if (found == tasks_.end()) return;
  const std::set<std::string> kept = found->second.preparation.kept();
  go_on_preparing(turn, name, found->second, &answer);
  // A step may have something else to keep without an event of the task's.
  needs_write_ = needs_write_ || found->second.preparation.kept() != kept;
  settle(turn);
}

bool AllocRunner::knows_drivers(const DriverSet& drivers) const {
  return std::ranges::all_of(tasks_, [&](const auto& entry) {
    return entry.second.runner.dead() || drivers.has_judged(entry.second.spec->driver);
  });
}

void AllocRunner::forget(Turn& turn) {
  forgotten_ = true;
  drivers::Out out = turn.drivers.out(turn.out);
  for (const auto& [name, task] : tasks_)
    if (drivers::Driver* const driver = turn.drivers.find(task.spec->driver))
      driver->forget(turn.now, {alloc_.id, name}, out);
}

void AllocRunner::start(Turn& turn, const std::string& name, Task& task) {
  const auto fail = [&](std::string error, bool recoverable, bool invalid) {
    feed(turn, name, task, TaskRunner::StartFailed{std::move(error), recoverable, invalid});
  };
  drivers::Driver* const driver = turn.drivers.find(task.spec->driver);
  const auto found = turn.node.drivers.find(task.spec->driver);
  if (driver == nullptr || found == turn.node.drivers.end() || !found->second.detected)
    return fail(fmt::format("driver \"{}\" not found on this node", task.spec->driver), false, false);
  if (!found->second.healthy)
    return fail(fmt::format("driver \"{}\" is not healthy: {}", task.spec->driver, found->second.health_description),
                true, false);
  const auto logs = log_limits_of(*task.spec);
  if (!logs) return fail("log limits must be at least one file of 1 MB", false, true);
  const TaskEnv& env = task.prepared->env;
  boost::json::value config = env.interpolate(task.spec->config);
  if (env.has_overflowed())
    return fail(fmt::format("the values of the task's ${{...}} references are too large: the limit is {} bytes in all",
                            max_expansion_bytes),
                false, true);
  if (!may_run_as(turn.config.options, task.spec->driver, task.spec->user))
    return fail(fmt::format("running as user \"{}\" is disallowed", task.spec->user), false, true);
  drivers::Out out = turn.drivers.out(turn.out);
  driver->start(turn.now,
                {.key = {alloc_.id, name},
                 .alloc = alloc_,
                 .group = *group_,
                 .task = *task.spec,
                 .config = std::move(config),
                 .env = env.variables(),
                 .alloc_dir = fmt::format("{}/{}", turn.config.alloc_dir, alloc_.id),
                 .mounts = task.prepared->mounts,
                 .limits = limits_of(alloc_, *task.spec, env),
                 .logs = *logs,
                 .network_namespace = network_ ? network_->path() : "",
                 .hostname = hostname(env)},
                out);
}

AllocCounts AllocRunner::counts() const {
  AllocCounts out{held_back_, migration_.has_value(), {}};
  for (const auto& [name, task] : tasks_) out.tasks[name] = task.runner.counts();
  return out;
}

}  // namespace core::client
