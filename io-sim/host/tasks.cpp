#include "io-sim/host/tasks.hpp"

#include <algorithm>
#include <utility>

#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;
using namespace std::chrono_literals;

namespace {

constexpr std::int32_t killed_by = 128;           // the exit code is this plus the signal number
constexpr std::uint64_t max_log_lines = 100'000;  // per run of a task

std::set<std::uint16_t> ports_of(const world::StartTask& start, const std::string& prefix) {
  std::set<std::uint16_t> out;
  for (auto found = start.env.lower_bound(prefix); found != start.env.end() && found->first.starts_with(prefix);
       ++found)
    if (const auto address = core::Address::parse("0.0.0.0:" + found->second)) out.insert(address->port);
  return out;
}

bool exceeds_memory_limit(const Launch& launch, const TaskLife& life) {
  const std::int64_t limit = launch.limits.memory_max_mb != 0 ? launch.limits.memory_max_mb : launch.limits.memory_mb;
  const bool is_enforced = launch.isolation || !launch.image.empty();
  return is_enforced && limit > 0 && std::cmp_greater(life.memory_mb, limit);
}

AllocFiles::FileName log_of(const world::TaskKey& key, const char* output) {
  return {key.alloc_id, "alloc/logs/" + key.task + output};
}

}  // namespace

std::string Tasks::boot_id() const { return link_.world().name(link_.node()) + "-boot-" + std::to_string(boot_); }

const HostTask* Tasks::running(const Key& key) const {
  const auto found = tasks_.find(key);
  return found == tasks_.end() || found->second.ended ? nullptr : &found->second;
}

TaskLife Tasks::draw_life(const Launch& launch) {
  World& world = link_.world();
  for (Watcher* const watcher : world.watchers()) watcher->launching(link_.node(), link_.now(), launch);
  TaskLife life = world.script_task ? world.script_task(link_.node(), launch) : TaskLife{};
  if (starts_[launch.key]++ < life.crashes) {
    life.runs = life.crashes_after;
    life.exit_code = life.crash_exit_code;
  }
  if (exceeds_memory_limit(launch, life)) {
    life.oom_killed = true;
    life.runs = life.runs.value_or(life.crashes_after);
  }
  return life;
}

HostTask& Tasks::add(const Launch& launch, const TaskLife& life, world::TaskHandle handle) {
  HostTask& task =
      tasks_[launch.key] = {.handle = std::move(handle),
                            .life = life,
                            .incarnation = ++last_incarnation_,
                            .runs_since = link_.now(),
                            .ports = ports_of(launch, "NOMAD_HOST_PORT_"),
                            .own_ports = ports_of(launch, "NOMAD_PORT_"),
                            .stop_signal = signal_number(launch.stop.signal).value_or(sigterm),
                            .logs = !launch.logs_disabled,
                            .cores = launch.limits.cores.empty() ? launch.limits.shared_cores : launch.limits.cores,
                            .is_external = launch.is_external,
                            .devices = devices_in(launch.env)};
  if (!files_.folders().contains(launch.key.alloc_id)) return task;
  for (const auto& [path, text] : life.writes) files_.contents()[{launch.key.alloc_id, path}] = text;
  if (task.logs)
    for (const char* const output : {".stdout.0", ".stderr.0"}) files_.contents()[log_of(launch.key, output)];
  return task;
}

void Tasks::on(const world::StartTask& start) {
  const Launch launch{start, ""};
  const TaskLife life = draw_life(launch);
  const core::Duration takes = link_.program_time() + life.starts_in;
  const auto refuse = [&](const char* why, bool recoverable) {
    link_.tell(world::TaskStartFailed{start.key, why, recoverable}, takes);
  };
  // Like the real host, refuse to start a running task again.
  if (running(start.key) != nullptr) return refuse("the task is already running", false);
  if (life.fails_to_start) return refuse("simulated start failure", true);
  // A real host would fail the start if the network namespace were missing. Here the task starts, so that the NETWORK
  // rule reports the missing namespace.
  link_.tell(world::TaskStarted{start.key, spawn(launch, life, takes).handle}, takes);
}

const HostTask& Tasks::spawn(const Launch& launch, const TaskLife& life, core::Duration takes) {
  const HostTask& task = add(launch, life,
                             {.pid = ++last_pid_,
                              .start_ticks = static_cast<std::uint64_t>(link_.now().ns),
                              .boot_id = boot_id(),
                              .reports_shutdown = true});
  if (life.runs) end_after(takes + *life.runs, launch.key, 0);
  return task;
}

void Tasks::on(const world::RecoverTask& recover) {
  const core::Duration takes = link_.program_time();
  const auto found = tasks_.find(recover.key);
  // The PID is 0 if the agent was killed before it stored the handle. As on a real host, the task is then matched by
  // its key alone.
  const bool any = recover.handle.pid == 0;
  if (found == tasks_.end() || !found->second.recorded || !(any || found->second.handle == recover.handle))
    link_.tell(world::TaskLost{recover.key, "no such process"}, takes);
  else if (found->second.ended)
    link_.tell(*found->second.ended, takes);
  else
    // A real host never reports a start after the exit, which the agent would take for the start of the next run.
    link_.after(takes, [this, key = recover.key, life = link_.life(), incarnation = found->second.incarnation] {
      const HostTask* const task = running(key);
      if (task != nullptr && task->incarnation == incarnation && link_.life() == life)
        link_.tell(world::TaskStarted{key, task->handle});
    });
}

void Tasks::on(const world::AdjustTask& adjust) {
  if (running(adjust.key) != nullptr)
    tasks_.at(adjust.key).cores = adjust.limits.cores.empty() ? adjust.limits.shared_cores : adjust.limits.cores;
  link_.tell(world::TaskAdjusted{adjust.key, {}}, link_.program_time());
}

void Tasks::on(const world::SignalTask& signal) {
  send_signal(signal.key, signal_number(signal.signal).value_or(sigint));
}

void Tasks::note_signal(const Key& key, std::int32_t signal) {
  for (Watcher* const watcher : link_.world().watchers()) watcher->signalled(link_.node(), link_.now(), key, signal);
  if (const auto found = tasks_.find(key); found != tasks_.end() && found->second.life.is_ended_by(signal))
    found->second.stops_since = std::min(found->second.stops_since, link_.now());
}

void Tasks::send_signal(const Key& key, std::int32_t signal) {
  const HostTask* const task = running(key);
  if (task == nullptr) return;
  note_signal(key, signal);
  if (task->life.is_ended_by(signal)) end_after(signal == sigkill ? 1ms : task->life.stops_in, key, signal);
}

void Tasks::end_after(core::Duration delay, const Key& key, std::int32_t signal) {
  link_.after(delay, [this, key, signal, incarnation = tasks_.at(key).incarnation] {
    const HostTask* const task = running(key);
    if (task == nullptr || task->incarnation != incarnation) return;
    if (signal != 0) return end({key, killed_by + signal, signal, false});
    if (task->life.oom_killed) return kill_for_memory(key);
    end({key, task->life.exit_code, 0, false});
  });
}

void Tasks::kill_for_memory(const Key& key) { end({key, killed_by + sigkill, sigkill, true}); }

void Tasks::kill_cgroup(const Key& key) {
  note_signal(key, sigkill);
  end({key, killed_by + sigkill, sigkill, false});
}

// Records the task's exit, and notifies its plugin, or the agent if the agent is running.
void Tasks::end(const world::TaskExited& exited) {
  note_end(exited);
  if (tasks_.at(exited.key).is_external) return on_external_end(exited);
  link_.tell(exited);
}

void Tasks::note_end(const world::TaskExited& exited) {
  const auto found = tasks_.find(exited.key);
  if (found == tasks_.end()) return;
  write_logs(exited.key.alloc_id);
  found->second.ended = exited;
  found->second.ended_at = link_.now();
  found->second.stops_since = std::min(found->second.stops_since, link_.now());
  for (Watcher* const watcher : link_.world().watchers()) watcher->task_ended(link_.node(), link_.now(), found->second);
}

void Tasks::write_logs(const std::string& alloc_id) {
  for (auto each = tasks_.lower_bound({alloc_id, ""}); each != tasks_.end() && each->first.alloc_id == alloc_id;
       ++each) {
    HostTask& task = each->second;
    if (task.ended || !task.logs || task.life.prints.empty()) continue;
    const AllocFiles::FileName name = log_of(each->first, ".stdout.0");
    const core::Duration every = task.life.prints_every;
    const auto again = every > 0s ? static_cast<std::uint64_t>((link_.now() - task.runs_since) / every) : 0;
    const bool is_lost = !files_.why_not_writable(name).empty();
    for (; task.printed < std::min(1 + again, max_log_lines); ++task.printed)
      if (!is_lost) (files_.contents()[name] += task.life.prints) += '\n';
  }
}

void Tasks::on(const world::MeasureTask& measure) const {
  const HostTask* const task = running(measure.key);
  if (task == nullptr)
    return link_.tell(world::TaskMeasured{.token = measure.token, .error = "the task is not running"});
  const std::uint64_t bytes = task->life.memory_mb << 20;
  link_.tell(world::TaskMeasured{.token = measure.token,
                                 .cpu_user_ns = task->life.cpu_ns(link_.now() - task->runs_since),
                                 .memory = {{"Cache", 0}, {"RSS", bytes}, {"Swap", 0}, {"Usage", bytes}}});
}

world::TasksFound Tasks::found(world::WorkToken token) const {
  world::TasksFound out{.token = token};
  for (const auto& [key, task] : tasks_)
    if (!task.ended && !task.is_container()) out.tasks.push_back({key, task.handle, task.recorded});
  return out;
}

void Tasks::on(const world::FindTasks& find) const { link_.tell(found(find.token)); }

void Tasks::on(const world::KillFoundTasks& kill) {
  for (const world::FoundTask& one : kill.tasks)
    if (const HostTask* const task = running(one.key); task != nullptr && task->handle == one.supervisor) {
      const world::TaskExited exited{one.key, killed_by + sigkill, sigkill, false};
      note_end(exited);
      if (task->is_external) on_external_end(exited);
    }
  link_.tell(found(kill.token), link_.program_time());
}

// Removing the directory does not stop a running task.
void Tasks::on(const world::RemoveAllocDir& remove) {
  removed_at_ = link_.now();
  std::erase_if(tasks_, [&](const auto& each) { return each.first.alloc_id == remove.alloc_id && each.second.ended; });
  std::erase_if(starts_, [&](const auto& each) { return each.first.alloc_id == remove.alloc_id; });
}

// Mirrors the real supervisors (io-real/host/supervisor/supervise_task.cpp), which check for their record every five
// seconds. They signal the task after the second failed check and kill it after the third.
void Tasks::lose_records() {
  constexpr core::Duration look = 5s;
  for (auto& [key, task] : tasks_) {
    if (task.is_container()) continue;
    task.recorded = false;
    if (task.ended) continue;
    if (task.life.is_ended_by(sigterm)) end_after(2 * look, key, sigterm);
    end_after(3 * look, key, sigkill);
  }
}

void Tasks::shut_down() {
  for (const auto& [key, task] : tasks_) {
    if (task.ended || task.is_container()) continue;
    const std::int32_t signal = task.life.is_ended_by(task.stop_signal) ? 0 : sigkill;
    note_end({key, signal == 0 ? 0 : killed_by + signal, signal, false, true});
  }
}

void Tasks::lose_power() {
  std::erase_if(tasks_, [](const auto& each) { return !each.second.ended || each.second.is_container(); });
  ++boot_;
  removed_at_ = link_.now();
}

}  // namespace io_sim
