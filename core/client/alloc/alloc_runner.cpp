#include "core/client/alloc/alloc_runner.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/alloc/lifecycle.hpp"
#include "core/client/services/services.hpp"
#include "core/client/volumes/volumes.hpp"

namespace core::client {
namespace {

using model::TaskRunState;

constexpr Duration write_retry = 5s;
constexpr Duration default_kill_timeout = 5s;

// Every task of the group that runs here is in the newer one too.
bool has_all_tasks(const model::TaskGroup* group, const model::TaskGroup& old) {
  return group != nullptr && std::all_of(old.tasks.begin(), old.tasks.end(), [&](const model::Task& task) {
           return group->find_task(task.name) != nullptr;
         });
}

}  // namespace

AllocRunner::AllocRunner(Turn& turn, model::Allocation alloc, const StoredTasks* stored) : alloc_(std::move(alloc)) {
  if (stored == nullptr && alloc_.client_terminal()) {
    // It ended before this client knew of it, by the servers' own word.
    refused_ = true;
    return;
  }
  if (alloc_.job) group_ = alloc_.job->find_group(alloc_.task_group);
  if (group_ == nullptr || group_->tasks.empty()) {
    refuse(turn, fmt::format("Unable to add allocation due to error: no tasks in group \"{}\" of its job",
                             alloc_.task_group));
  } else {
    make_tasks(turn);
    begin(turn, stored);
  }
}

void AllocRunner::refuse(Turn& turn, std::string why) {
  refused_ = true;
  alloc_.client_status = model::ClientStatus::failed;
  alloc_.client_description = why;
  turn.out.push_back(world::Logged{
      world::LogLevel::error, "client", "error adding alloc", {{"error", std::move(why)}, {"alloc_id", alloc_.id}}});
  needs_write_ = true;
  write(turn);
}

void AllocRunner::make_tasks(Turn& turn) {
  for (const model::Task& spec : group_->tasks) {
    Rng rng = turn.rng.fork();
    tasks_.emplace(spec.name, Task{.spec = &spec, .runner = TaskRunner(runner_config(turn, spec), rng)});
  }
}

TaskRunner::Config AllocRunner::runner_config(const Turn& turn, const model::Task& task) const {
  TaskRunner::Config config;
  config.restart = restart_policy_of(*group_, task);
  config.restart_on_success = restarts_on_success(alloc_.job->type, task);
  config.kill_timeout = std::clamp(task.kill_timeout.value_or(default_kill_timeout), Duration{},
                                   std::max(turn.config.max_kill_timeout, Duration{}));
  if (const drivers::Row* const driver = drivers::find_row(task.driver);
      driver != nullptr && driver->abilities.own_stop_signal)
    config.kill_signal.clear();
  if (!task.kill_signal.empty())
    config.kill_signal = task.kill_signal.starts_with("SIG") ? task.kill_signal : "SIG" + task.kill_signal;
  config.shutdown_delay = task.shutdown_delay;
  return config;
}

void AllocRunner::begin(Turn& turn, const StoredTasks* stored) {
  // Until it is known who is in its way, and whose data it takes over.
  held_back_ = stored == nullptr || !stored->dir_made;
  find_network(turn, stored);
  if (stored != nullptr) {
    dir_made_ = stored->dir_made;
    known_on_disk_ = true;
    // Until the servers say what this node is to run, nothing starts that may have been replaced meanwhile. System
    // jobs have no replacement (client-internals.md §16).
    const bool wait = alloc_.job->type != "system";
    for (auto& [name, task] : tasks_) {
      const auto found = stored->tasks.find(name);
      TaskRunner::Effects effects;
      const StoredTask& kept = found == stored->tasks.end() ? StoredTask{} : found->second;
      task.preparation.restore({kept.steps.begin(), kept.steps.end()});
      task.runner.restore(kept, wait, effects);
      carry_out(turn, name, task, effects);
    }
    alloc_unsaved_ = false;
  } else {
    for (auto& [name, task] : tasks_) feed(turn, name, task, TaskRunner::Noted{task_event::received()});
  }
  settle(turn);
}

// Only when the allocation is on the disk: a directory that no next life of the agent knows of would stay for ever.
void AllocRunner::make_dir(Turn& turn) {
  if (dir_made_ || dir_asked_ || (!known_on_disk_ && turn.store.keeps()) || tasks_ended()) return;
  if (held_back_) return;
  dir_asked_ = true;
  world::MakeAllocDir make{.alloc_id = alloc_.id, .tasks = {}, .data_from = data_from_};
  for (const auto& [name, task] : tasks_) {
    make.tasks.push_back(name);
    if (const auto& wanted = task.spec->resources; wanted && wanted->secrets_mb > 0)
      make.secrets[name].size_mb = wanted->secrets_mb;
    const drivers::Row* const driver = drivers::find_row(task.spec->driver);
    if (driver != nullptr && driver->abilities.files == drivers::Files::image) make.secrets[name].for_any_user = true;
  }
  turn.out.push_back(std::move(make));
}

void AllocRunner::hold_back(Turn& turn, bool held, const std::string& previous, bool previous_is_here) {
  if (dir_asked_ || dir_made_) return;
  held_back_ = held;
  const bool keeps_data = group_ != nullptr && group_->ephemeral_disk &&
                          (group_->ephemeral_disk->sticky || group_->ephemeral_disk->migrate);
  previous_ = previous;
  data_from_ = keeps_data && previous_is_here ? previous : "";
  settle(turn);
}

void AllocRunner::update(Turn& turn, model::Allocation newer) {
  newer.client_status = alloc_.client_status;
  newer.client_description = std::move(alloc_.client_description);
  newer.task_states = std::move(alloc_.task_states);
  newer.network_status = std::move(alloc_.network_status);
  keep_health(newer);
  const model::TaskGroup* group = newer.job ? newer.job->find_group(newer.task_group) : nullptr;
  if (group_ != nullptr && !has_all_tasks(group, *group_)) {
    newer.job = alloc_.job;
    newer.task_group = alloc_.task_group;
    group = group_;
  }
  const auto old_job = std::move(alloc_.job);  // what `spec` points into until it is replaced
  alloc_ = std::move(newer);
  if (!tasks_.empty()) group_ = group;
  for (auto& [name, task] : tasks_) {
    task.spec = group_->find_task(name);
    task.runner.update(runner_config(turn, *task.spec));
  }
  alloc_unsaved_ = true;
  needs_write_ = true;
  settle(turn);
}

void AllocRunner::destroy(Turn& turn) {
  destroying_ = true;
  settle(turn);
}

void AllocRunner::servers_contacted(Turn& turn) {
  for (auto& [name, task] : tasks_) feed(turn, name, task, TaskRunner::ServersContacted{});
  settle(turn);
}

void AllocRunner::dir_made(Turn& turn, const std::string& error) {
  if (dir_made_ || refused_ || migration_) return;
  if (error.empty() && !tasks_ended() && wants_data_of_another_node())
    migrate(turn);
  else
    set_up(turn, error);
  settle(turn);
}

void AllocRunner::set_up(Turn& turn, const std::string& error) {
  dir_made_ = error.empty();
  for (auto& [name, task] : tasks_) {
    if (task.runner.dead()) continue;
    if (error.empty())
      feed(turn, name, task, TaskRunner::Noted{task_event::building_task_dir()});
    else
      feed(turn, name, task, TaskRunner::SetupFailed{"failed to setup alloc: " + error});
  }
}

void AllocRunner::task_event(Turn& turn, const std::string& name, const TaskRunner::Event& event) {
  const auto found = tasks_.find(name);
  if (found == tasks_.end()) return;
  Task& task = found->second;
  feed(turn, name, task, event);
  if (std::holds_alternative<TaskRunner::Started>(event) && !task.runner.dead()) steps_hear_of_start(turn, name, task);
  settle(turn);
}

bool AllocRunner::disk_done(Turn& turn, world::DiskToken token, const std::string& error) {
  if (write_ != token) return false;
  write_.reset();
  if (error.empty()) {
    known_on_disk_ = true;
    tell_persisted(turn);
  } else {
    turn.out.push_back(world::Logged{world::LogLevel::error,
                                     "client.alloc_runner",
                                     "error persisting local allocation state",
                                     {{"alloc_id", alloc_.id}, {"error", error}}});
    alloc_unsaved_ = true;
    needs_write_ = true;
    retry_write_at_ = turn.now.instant + write_retry;
    for (auto& [name, task] : tasks_) feed(turn, name, task, TaskRunner::PersistFailed{error});
  }
  settle(turn);
  return true;
}

// Of the write that is done: a task that wanted more since is told later.
void AllocRunner::tell_persisted(Turn& turn) {
  for (auto& [name, task] : tasks_)
    if (!task.unsaved) feed(turn, name, task, TaskRunner::Persisted{});
  if (network_ && !network_unsaved_) network_->persisted(turn);
}

void AllocRunner::wake(Turn& turn) {
  if (retry_write_at_ <= turn.now.instant) retry_write_at_ = Instant::never();
  if (network_) network_->wake(turn);
  for (auto& [name, task] : tasks_) {
    if (task.runner.dead()) continue;
    if (task.preparation.deadline() <= turn.now.instant) go_on_preparing(turn, name, task, nullptr);
    if (task.runner.deadline() <= turn.now.instant) feed(turn, name, task, TaskRunner::Woken{});
  }
  settle(turn);
}

Instant AllocRunner::deadline() const {
  Instant earliest = std::min({retry_write_at_, kill_at_, overdue_at_});
  if (network_) earliest = std::min(earliest, network_->deadline());
  for (const auto& [name, task] : tasks_)
    if (!task.runner.dead()) earliest = std::min({earliest, task.runner.deadline(), task.preparation.deadline()});
  return earliest;
}

std::optional<Duration> AllocRunner::may_run_alone() const {
  if (group_ == nullptr || tasks_ended() || destroying_) return std::nullopt;
  return group_->disconnect ? group_->disconnect->stop_on_client_after : group_->stop_after_client_disconnect;
}

bool AllocRunner::tasks_ended() const {
  return std::all_of(tasks_.begin(), tasks_.end(), [](const auto& entry) { return entry.second.runner.dead(); });
}

bool AllocRunner::may_lose_folder() const {
  const bool is_inherited = group_ != nullptr && group_->ephemeral_disk &&
                            (group_->ephemeral_disk->sticky || group_->ephemeral_disk->migrate);
  return ended() && durable() && !is_inherited;
}

WallTime AllocRunner::ended_at() const {
  WallTime last;
  for (const auto& [name, task] : tasks_) last = std::max(last, task.runner.state().finished_at);
  return last;
}

std::vector<model::ServiceInstance> AllocRunner::services(const model::Node& node, const Config& config) const {
  std::vector<model::ServiceInstance> out;
  each_offer(node, config,
             [&](const TaskPlace& place, const std::vector<model::Service>& services, const std::string& workload) {
               add_instances(place, services, workload, out);
             });
  return out;
}

model::Allocation AllocRunner::report(const model::Node& node, const Config& config) const {
  model::Allocation out;
  out.id = alloc_.id;
  out.namespace_ = alloc_.namespace_;
  out.eval_id = alloc_.eval_id;
  out.node_id = alloc_.node_id;
  out.job_id = alloc_.job_id;
  out.task_group = alloc_.task_group;
  out.client_status = alloc_.client_status;
  out.client_description = alloc_.client_description;
  out.task_states = alloc_.task_states;
  out.services = services(node, config);
  out.network_status = alloc_.network_status;
  if (const auto& known = alloc_.deployment_status; known && known->healthy)
    out.deployment_status = model::AllocDeploymentStatus{.healthy = known->healthy, .timestamp = known->timestamp};
  return out;
}

void AllocRunner::settle(Turn& turn) {
  if (!refused_) {
    for (bool moved = true; moved;) {
      moved = kill_what_must_end(turn) || settle_network(turn) || start_what_may(turn);
      if (!moved && needs_write_ && !turn.store.keeps()) {
        // Nothing is kept, so nothing has to be waited for.
        needs_write_ = false;
        network_unsaved_ = false;
        for (auto& [name, task] : tasks_) task.unsaved = false;
        tell_persisted(turn);
        moved = true;
      }
    }
    sum_up();
    make_dir(turn);
    if (tasks_ended()) stop_migrating(turn);
  }
  write(turn);
  // Whoever comes next may want the ports that a driver still holds for it.
  if (!forgotten_ && !refused_ && ended() && durable()) forget(turn);
}

bool AllocRunner::kill_what_must_end(Turn& turn) {
  if ((alloc_.server_terminal() || destroying_) && !killing_ && delay_of_group_is_over(turn) &&
      !turn.volumes.needs_plugin_of(*group_, alloc_))
    killing_ = true;
  if (!killing_ && has_run_too_long(turn)) killing_ = overdue_ = true;
  if (killing_) return kill_stage(turn);
  std::optional<model::TaskEvent> why;
  bool live = false;
  bool only_sidecars = true;
  for (const auto& [name, task] : tasks_) {
    if (is_poststop(*task.spec)) continue;
    if (!task.runner.dead()) {
      live = true;
      only_sidecars = only_sidecars && is_sidecar(*task.spec);
    } else if (task.runner.state().failed) {
      // A dead leader is the better reason of the two.
      if (!why) why = task_event::sibling_failed(name);
    } else if (task.spec->leader) {
      why = task_event::leader_dead();
    }
  }
  if (!live) return false;
  if (!why && only_sidecars) why = task_event::main_tasks_dead();
  if (!why) return false;
  killing_ = true;
  for (auto& [name, task] : tasks_)
    if (!task.runner.dead() && !is_poststop(*task.spec)) feed(turn, name, task, TaskRunner::Noted{*why});
  return true;
}

// Counted from when it was placed, by the wall clock: neither restarts of its tasks nor of the agent give it more.
bool AllocRunner::has_run_too_long(const Turn& turn) {
  overdue_at_ = Instant::never();
  if (group_ == nullptr || !group_->max_run_duration || alloc_.create_time <= 0 || tasks_ended()) return false;
  const Duration left = (WallTime{alloc_.create_time} + *group_->max_run_duration) - turn.now.wall;
  if (left <= Duration{}) return true;
  overdue_at_ = turn.now.instant + left;
  return false;
}

// Whoever still sends work to a group that is to stop is given time to hear of it.
bool AllocRunner::delay_of_group_is_over(const Turn& turn) {
  const Duration delay = group_ == nullptr ? Duration{} : group_->shutdown_delay.value_or(Duration{});
  const bool skipped = destroying_ || alloc_.desired_transition.no_shutdown_delay.value_or(false);
  if (delay <= Duration{} || skipped || !any_started() || tasks_ended()) return true;
  if (kill_at_ == Instant::never()) kill_at_ = turn.now.instant + delay;
  if (kill_at_ > turn.now.instant) return false;
  kill_at_ = Instant::never();
  return true;
}

// One rank after the other: the next is killed when all of the one before have ended.
bool AllocRunner::kill_stage(Turn& turn) {
  int rank = 4;
  const bool poststop_too = destroying_ || overdue_ || !any_started();
  for (const auto& [name, task] : tasks_)
    if (!task.runner.dead() && (poststop_too || !is_poststop(*task.spec)))
      rank = std::min(rank, kill_order(*task.spec));
  bool moved = false;
  for (auto& [name, task] : tasks_) {
    if (task.runner.dead() || task.runner.being_killed() || kill_order(*task.spec) != rank) continue;
    feed(turn, name, task,
         TaskRunner::KillRequested{destroying_ || alloc_.desired_transition.no_shutdown_delay.value_or(false)});
    moved = true;
  }
  return moved;
}

bool AllocRunner::any_started() const {
  return std::any_of(tasks_.begin(), tasks_.end(),
                     [](const auto& entry) { return entry.second.runner.state().started_at.is_set(); });
}

bool AllocRunner::start_what_may(Turn& turn) {
  bool moved = false;
  for (auto& [name, task] : tasks_) {
    // Programs take their time to say their version, and an engine to answer.
    if (!may_start(task) || !turn.drivers.has_judged(task.spec->driver)) continue;
    if (own_network() != nullptr && !turn.cni.judged()) continue;
    if (const auto mistake = service_without_address(turn))
      return fail_setup(turn, "pre-run hook \"group_services\" failed: " + *mistake);
    feed(turn, name, task, TaskRunner::Begin{});
    moved = true;
  }
  return moved;
}

bool AllocRunner::may_start(const Task& task) const {
  if (!dir_made_ || !task.runner.waiting() || (network_ && !network_->is_up())) return false;
  const auto all = [&](auto holds) { return std::all_of(tasks_.begin(), tasks_.end(), holds); };
  if (is_poststop(*task.spec))
    return all([](const auto& other) { return is_poststop(*other.second.spec) || other.second.runner.dead(); });
  if (killing_ || has_hook(*task.spec, "prestart")) return !killing_;
  if (has_hook(*task.spec, "poststart"))
    return all([](const auto& other) { return other.second.spec->lifecycle || other.second.runner.has_started(); });
  return all([](const auto& other) {
    if (!has_hook(*other.second.spec, "prestart")) return true;
    const auto& state = other.second.runner.state();
    return is_sidecar(*other.second.spec) ? other.second.runner.has_started()
                                          : state.state == TaskRunState::dead && !state.failed;
  });
}

void AllocRunner::sum_up() {
  bool failed = false;
  bool running = false;
  bool pending = false;
  for (const auto& [name, task] : tasks_) {
    const model::TaskState& state = task.runner.state();
    failed = failed || (state.state == TaskRunState::dead && state.failed);
    running = running || state.state == TaskRunState::running;
    pending = pending || state.state == TaskRunState::pending;
    alloc_.task_states[name] = state;
  }
  alloc_.client_status = failed    ? model::ClientStatus::failed
                         : running ? model::ClientStatus::running
                         : pending ? model::ClientStatus::pending
                                   : model::ClientStatus::complete;
  alloc_.client_description = failed    ? "Failed tasks"
                              : running ? "Tasks are running"
                              : pending ? "No tasks have started"
                                        : "All tasks have completed";
  if (!overdue_ || running || pending) return;
  alloc_.client_status = model::ClientStatus::complete;
  alloc_.client_description = "allocation exceeded max_run_duration";
}

void AllocRunner::write(Turn& turn) {
  if (!turn.store.keeps()) {
    needs_write_ = false;
    return;
  }
  if (!needs_write_ || write_ || retry_write_at_ != Instant::never()) return;
  StoredTasks stored{
      .dir_made = dir_made_, .tasks = {}, .network = network_ ? network_->stored() : std::optional<StoredNetwork>()};
  network_unsaved_ = false;
  for (auto& [name, task] : tasks_) {
    StoredTask& kept = stored.tasks.emplace(name, task.runner.stored()).first->second;
    const std::set<std::string> steps = task.preparation.kept();
    kept.steps.assign(steps.begin(), steps.end());
    task.unsaved = false;
  }
  write_ = turn.store.put(alloc_.id, alloc_unsaved_ ? &alloc_ : nullptr, stored, turn.out);
  needs_write_ = alloc_unsaved_ = false;
}

}  // namespace core::client
