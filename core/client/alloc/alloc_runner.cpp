#include "core/client/alloc/alloc_runner.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/alloc/lifecycle.hpp"
#include "core/client/network/names.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/volumes/volumes.hpp"
#include "core/model/event_details.hpp"
#include "core/model/event_reason.hpp"
#include "core/model/host_ports.hpp"
#include "core/model/run_result.hpp"
#include "core/model/serving.hpp"

namespace core::client {
namespace {

// Whether the allocation had already ended when this client first received it.
bool arrived_terminal(const model::Allocation& alloc, const StoredTasks* stored) {
  return alloc.client_terminal() && (stored == nullptr || stored->tasks.empty());
}

// Pairs the allocation with its task group. The group is null if the allocation has no tasks to run.
Placement placement_of(model::Allocation alloc, const StoredTasks* stored) {
  Placement out{std::move(alloc)};
  if (out.alloc.job == nullptr || arrived_terminal(out.alloc, stored)) return out;
  if (stored != nullptr) out.alloc.task_states.clear();  // these are stale copies from the last server update
  const model::TaskGroup* const group = out.alloc.job->find_group(out.alloc.task_group);
  if (group != nullptr && !group->tasks.empty()) out.group = group;
  return out;
}

// True if `group` contains every task of `old`.
bool has_all_tasks(const model::TaskGroup* group, const model::TaskGroup& old) {
  return group != nullptr && std::ranges::all_of(old.tasks, [&](const model::Task& task) {
           return group->find_task(task.name) != nullptr;
         });
}

// Copies the locally determined deployment health into `newer`, unless the servers have already set a health status or
// the deployment has changed.
void keep_health(const model::Allocation& mine, model::Allocation& newer) {
  if (!mine.deployment_status || !mine.deployment_status->healthy || newer.deployment_id != mine.deployment_id) return;
  if (!newer.deployment_status) newer.deployment_status.emplace();
  if (newer.deployment_status->healthy) return;
  newer.deployment_status->healthy = mine.deployment_status->healthy;
  newer.deployment_status->timestamp = mine.deployment_status->timestamp;
}

// Ends the tasks that the servers list as alive, but that this client has no record of.
void end_unknown_tasks(model::Allocation& alloc, WallTime now) {
  for (auto& [name, task] : alloc.task_states) {
    if (task.state == model::TaskRunState::dead) continue;
    model::TaskEvent event = task_event::of_source("Failed Restoring Task", "The client has no record of the task");
    event.time = now.unix_ns;
    task_event::append(task, event);
    task.state = model::TaskRunState::dead;
    task.finished_at = now;
  }
}

}  // namespace

AllocRunner::AllocRunner(Turn& turn, const Facilities& facilities, model::Allocation alloc, const StoredTasks* stored)
    : facilities_(facilities),
      placement_(placement_of(std::move(alloc), stored)),
      record_(facilities.calls, facilities.store, stored != nullptr),
      network_(turn, facilities, placement_, stored == nullptr ? std::nullopt : stored->network),
      tasks_(turn, facilities, placement_, network_, stored),
      folder_(turn, facilities, placement_, tasks_, stored),
      awaits_checks_(stored == nullptr || stored->awaits_checks) {
  model::Allocation& own = placement_.alloc;
  own.unhealthy_checks = stored != nullptr ? stored->unhealthy_checks : std::vector<model::UnhealthyCheck>{};
  if (folder_.is_present()) life_ = Running{};
  if (stored != nullptr && stored->ran_too_long) life_ = Stopping{.ran_too_long = true};
  if (placement_.group == nullptr) life_ = Refused{};
  if (is<Refused>() && !arrived_terminal(own, stored)) {
    own.client_status = model::ClientStatus::failed;
    own.client_description =
        fmt::format("Unable to add allocation due to error: no tasks in group \"{}\" of its job", own.task_group);
    turn.log(world::LogLevel::error, "error adding alloc", {{"error", own.client_description}, {"alloc_id", own.id}});
    record_.alloc_changed();
  }
  // Mark the tasks dead, because a replacement may be waiting for them to end.
  if (is<Refused>()) end_unknown_tasks(own, turn.now.wall);
  advance(turn);
}

// ---- inputs

void AllocRunner::release(Turn& turn, Predecessor predecessor) {
  check(is<Waiting>(), "only a waiting allocation is released");
  life_ = Preparing{std::move(predecessor)};
  for (auto& [name, task] : tasks_.all()) task.release();
  advance(turn);
}

void AllocRunner::prefetch(Turn& turn) {
  check(is<Waiting>(), "only a waiting allocation fetches early");
  bool moved = false;
  for (auto& [name, task] : tasks_.all()) moved = task.prefetch(turn) || moved;
  if (moved) advance(turn);
}

void AllocRunner::image_prefetched(Turn& turn, const drivers::Prefetched& result) {
  if (Task* const task = tasks_.find(result.key.task)) task->image_prefetched(turn, result.why);
  advance(turn);
}

void AllocRunner::update(Turn& turn, model::Allocation newer) {
  model::Allocation& own = placement_.alloc;
  newer.client_status = own.client_status;
  newer.client_description = std::move(own.client_description);
  newer.task_states = std::move(own.task_states);
  newer.network_status = std::move(own.network_status);
  newer.unhealthy_checks = std::move(own.unhealthy_checks);
  keep_health(own, newer);
  const auto old_job = own.job;  // keep the old job alive until the tasks stop pointing into it
  if (placement_.group != nullptr) {
    const model::TaskGroup* const group = newer.job ? newer.job->find_group(newer.task_group) : nullptr;
    if (has_all_tasks(group, *placement_.group)) {
      placement_.group = group;
    } else {
      newer.job = own.job;
      newer.task_group = own.task_group;
    }
  }
  const auto old_restart_turn = own.desired_transition.restart_turn;
  own = std::move(newer);
  for (auto& [name, task] : tasks_.all()) task.update(*placement_.group->find_task(name));
  if (!is_told_to_stop())
    for (auto& [name, task] : tasks_.all()) task.follow_restart_turn(turn, old_restart_turn.get());
  record_.alloc_changed();
  advance(turn);
}

void AllocRunner::destroy(Turn& turn) {
  is_destroyed_ = true;
  advance(turn);
}

void AllocRunner::stop_for_disconnect(Turn& turn) {
  if (!alloc().job->is_batch() || is_told_to_stop() || is<Stopping>()) return destroy(turn);
  const TaskRunner::FailRequested fail{
      task_event::killing_failed("No response from the servers within stop_on_client_after")};
  // Fail the tasks that are not running first. Running tasks are failed only after destroy() has begun to kill them,
  // because destroy() skips their shutdown delay.
  for (auto& [name, task] : tasks_.all())
    if (!task.is_running() && !is_poststop(task.spec())) task.feed(turn, fail);
  destroy(turn);
  for (auto& [name, task] : tasks_.all())
    if (task.runner().being_killed() && !task.runner().state().failed) task.feed(turn, fail);
  advance(turn);
}

void AllocRunner::servers_contacted(Turn& turn) {
  for (auto& [name, task] : tasks_.all()) task.feed(turn, TaskRunner::ServersContacted{});
  advance(turn);
}

void AllocRunner::folder_made(Turn& turn, const world::AllocDirMade& answer) {
  const std::string boot_before = folder_.boot_id();
  folder_.made(turn, answer);
  if (folder_.boot_id() != boot_before) record_.tasks_changed();
  advance(turn);
}

void AllocRunner::shared_cores_changed(Turn& turn) {
  for (auto& [name, task] : tasks_.all()) task.follow_shared_cores(turn);
}

void AllocRunner::network_held(Turn& turn, const drivers::NetworkHeld& held) {
  network_.held(turn, held);
  advance(turn);
}

void AllocRunner::task_event(Turn& turn, const std::string& task, const TaskRunner::Event& event) {
  if (Task* const found = tasks_.find(task)) found->feed(turn, event);
  advance(turn);
}

void AllocRunner::task_data_changed(Turn& turn, const std::string& task) {
  if (Task* const found = tasks_.find(task)) found->input_changed(turn, StepInput::queries);
  advance(turn);
}

// An allocation that runs a CSI plugin also reacts to other allocations' volumes, because it may be waiting for them to
// be unmounted.
void AllocRunner::volumes_changed(Turn& turn, bool are_its_own) {
  if (tasks_.have_ended()) return;
  const model::TaskGroup& group = *placement_.group;
  const bool is_plugin =
      std::ranges::any_of(group.tasks, [](const model::Task& task) { return task.csi_plugin_config.has_value(); });
  if (!is_plugin && (!are_its_own || group.volumes.empty())) return;
  for (auto& [name, task] : tasks_.all())
    if (!task.is_dead()) task.input_changed(turn, StepInput::volumes);
  advance(turn);
}

void AllocRunner::name_server_moved(Turn& turn) {
  for (auto& [name, task] : tasks_.all())
    if (task.is_running()) task.input_changed(turn, StepInput::name_server);
  advance(turn);
}

void AllocRunner::tell_tasks(Turn& turn, const TasksTold& request) {
  if (request.in_turn && (is<Stopping>() || ended())) return;
  const auto reason = request.in_turn        ? model::EventReason::user_restarts_all
                      : request.task.empty() ? model::EventReason::user_restarts_running
                                             : model::EventReason::user_restarts_task;
  const model::TaskEvent restart = task_event::restart_signaled(model::event_text(reason));
  for (auto& [name, task] : tasks_.all()) {
    const bool is_meant = request.in_turn ? !is_poststop(task.spec())
                                          : task.is_running() && (request.task.empty() || request.task == name);
    if (!is_meant) continue;
    if (request.in_turn || request.signal.empty())
      task.feed(turn, TaskRunner::RestartRequested{.event = restart,
                                                   .in_turn = request.in_turn,
                                                   .with_group = request.in_turn || request.task.empty()});
    else
      task.signal(turn, request.signal, task_event::signaling(request.signal, ""));
  }
  advance(turn);
}

void AllocRunner::check_failed(Turn& turn, const std::string& task, const std::string& check) {
  model::TaskEvent why = task_event::restart_signaled(model::event_text(model::EventReason::check_failed, check));
  why.details[model::event_detail::failed_check] = check;
  for (auto& [name, one] : tasks_.all()) {
    const bool prepares = has_hook(one.spec(), "prestart") && !is_sidecar(one.spec());
    if (one.is_running() && (task.empty() ? !prepares : task == name))
      one.feed(turn, TaskRunner::RestartRequested{.event = why, .by_policy = true, .with_group = task.empty()});
  }
  advance(turn);
}

void AllocRunner::port_checked(Turn& turn, const std::string& task, std::int32_t port, bool is_answered) {
  bool has_changed = false;
  for (auto& [name, one] : tasks_.all())
    if (task.empty() ? !one.spec().lifecycle : task == name) has_changed |= one.port_checked(turn, port, is_answered);
  if (has_changed) advance(turn);
}

void AllocRunner::set_health(Turn& turn, bool is_healthy, const std::map<std::string, std::string>& reasons) {
  auto& status = placement_.alloc.deployment_status;
  if (!status) status.emplace();
  status->healthy = is_healthy;
  status->timestamp = turn.now.wall;
  for (const auto& [name, reason] : reasons)
    if (Task* const task = tasks_.find(name)) task->note(turn, task_event::unhealthy(reason));
  record_.alloc_changed();
  advance(turn);
}

void AllocRunner::set_unhealthy_checks(Turn& turn, std::vector<model::UnhealthyCheck> checks) {
  const bool is_same = checks == alloc().unhealthy_checks;
  placement_.alloc.unhealthy_checks = std::move(checks);
  const bool awaited = std::exchange(awaits_checks_, model::serving_if_reachable(alloc()) != model::Serving::serving);
  const auto has_checks = [](const model::Service& service) {
    return !service.checks.empty() || !service.connect.is_null();
  };
  if (is_same &&
      (awaited == awaits_checks_ || placement_.group == nullptr || !has_service(*placement_.group, has_checks)))
    return;
  record_.tasks_changed();
  advance(turn);
}

void AllocRunner::deregistered(Turn& turn) {
  base::visit(
      [&](auto& state) {
        if constexpr (requires { state.delay; })
          if (state.delay) state.delay->deregistered(turn.now.instant);
      },
      life_);
  for (auto& [name, task] : tasks_.all()) task.feed(turn, TaskRunner::Deregistered{});
  advance(turn);
}

void AllocRunner::remove_folder(Turn& turn) {
  check(may_remove_folder(), "an allocation directory is removed only after the terminal state is persisted");
  folder_.remove(turn);
}

void AllocRunner::wake(Turn& turn) {
  record_.wake(turn);
  folder_.wake(turn);
  network_.wake(turn);
  for (auto& [name, task] : tasks_.all()) task.wake(turn);
  advance(turn);
}

Instant AllocRunner::deadline() const {
  Instant earliest = std::min({record_.deadline(), folder_.deadline(), network_.deadline()});
  if (!is<Stopping>() && !ended()) earliest = std::min(earliest, run_limit_at_);
  if (const auto* const running = base::get_if<Running>(&life_); running && running->delay && !running->is_delay_over)
    earliest = std::min(earliest, running->delay->ends());
  if (const auto* const stopping = base::get_if<Stopping>(&life_); stopping && stopping->delay)
    earliest = std::min(earliest, stopping->delay->ends());
  for (const auto& [name, task] : tasks_.all()) earliest = std::min(earliest, task.deadline());
  return earliest;
}

// ---- state transitions

void AllocRunner::advance(Turn& turn) {
  while (hear_record(turn) || advance_life(turn) || advance_network(turn) || start_tasks(turn) || write(turn)) {
  }
  // Release the ports that drivers still hold, because the next allocation may need them.
  if (auto* const end = base::get_if<Ended>(&life_);
      end && durable() && !std::exchange(end->are_drivers_released, true)) {
    for (auto& [name, task] : tasks_.all()) task.release_driver(turn);
    network_.release_driver(turn);
  }
  turn.tell(AllocChanged{alloc().id});
}

// Passes the result of the last state write to the tasks and the network. A task or network that changed during the
// write is not reported as persisted until a later write completes.
bool AllocRunner::hear_record(Turn& turn) {
  const std::optional<std::string> error = record_.take_result();
  if (!error) return false;
  for (auto& [name, task] : tasks_.all()) {
    if (!error->empty())
      task.feed(turn, TaskRunner::PersistFailed{*error});
    else if (!task.has_changes())
      task.feed(turn, TaskRunner::Persisted{});
  }
  if (error->empty()) network_.persisted(turn);
  return true;
}

bool AllocRunner::advance_life(Turn& turn) {
  if (ended()) return false;
  if (auto* const stopping = base::get_if<Stopping>(&life_)) {
    if (stopping->delay && stopping->delay->ends() > turn.now.instant && !skips_shutdown_delay() &&
        tasks_.is_any_running())
      return false;
    stopping->delay.reset();
    if (!tasks_.have_ended())
      return tasks_.kill_next(
          turn, is_destroyed_ || stopping->ran_too_long || !tasks_.has_any_started(),
          {.no_shutdown_delay = skips_shutdown_delay(), .is_deregistered = !stopping->ran_too_long});
    folder_.stop();
    if (!network_.is_gone()) return false;
    life_ = Ended{stopping->ran_too_long};
    return true;
  }
  if (tasks_.have_ended() || may_stop_now(turn)) {
    life_ = Stopping{};
  } else if (has_run_too_long(turn)) {
    life_ = Stopping{.ran_too_long = true};
  } else if (tasks_.note_reason_to_stop(turn)) {
    const auto* const running = base::get_if<Running>(&life_);
    life_ = Stopping{.delay = running != nullptr && running->delay ? *running->delay : group_delay(turn)};
  } else if (is<Preparing>() && folder_.is_present()) {
    life_ = Running{};
  } else if (is<Preparing>() && folder_.is_absent() && record_.exists()) {
    folder_.make(turn, base::get<Preparing>(life_).predecessor);
  } else {
    return false;
  }
  return true;
}

bool AllocRunner::skips_shutdown_delay() const {
  return is_destroyed_ || alloc().desired_transition.no_shutdown_delay.value_or(false);
}

// The servers deregister the Nomad services of an allocation when they stop it, before its client knows.
ShutdownDelay AllocRunner::group_delay(const Turn& turn) const {
  const bool may_be_listed = has_service(*placement_.group, [&](const model::Service& service) {
    return service.provider == "nomad" ? !alloc().server_terminal() : facilities_.consul.has_consul();
  });
  return {turn.now.instant, group_shutdown_delay(*placement_.group, facilities_.config.private_services.enabled),
          may_be_listed && tasks_.is_any_running()};
}

// The group's `shutdown_delay` gives other services time to stop sending traffic before the tasks are killed.
bool AllocRunner::may_stop_now(const Turn& turn) {
  auto* const running = base::get_if<Running>(&life_);
  if (running == nullptr) return is_told_to_stop();
  if (!is_told_to_stop() || skips_shutdown_delay() || !tasks_.has_any_started()) {
    *running = {};
  } else {
    if (!running->delay) running->delay = group_delay(turn);
    running->is_delay_over = running->delay->ends() <= turn.now.instant;
    if (!running->is_delay_over) return false;
  }
  return is_told_to_stop() && !facilities_.volumes.needs_plugin_of(*placement_.group, alloc(), facilities_.is_ending);
}

// Run time is wall-clock time since placement, so task and agent restarts do not extend the limit.
bool AllocRunner::has_run_too_long(const Turn& turn) {
  run_limit_at_ = Instant::never();
  const auto& longest = placement_.group->max_run_duration;
  if (!longest || alloc().create_time <= 0) return false;
  const Duration left = (WallTime{alloc().create_time} + *longest) - turn.now.wall;
  if (left > Duration{}) run_limit_at_ = turn.now.instant + left;
  return left <= Duration{};
}

bool AllocRunner::advance_network(Turn& turn) {
  using enum GroupNetwork::Demand;
  if (is<Refused>()) return false;
  const bool was_gone = network_.is_gone();
  if (!network_.is_ready()) tasks_.leave_lost_network(turn, network_.is_broken());
  // Create the network only while all tasks are idle, because a task may still be running in the old network.
  const auto demand = tasks_.have_ended() ? remove : folder_.is_present() && tasks_.are_idle() ? make : none;
  if (const auto failure = network_.advance(turn, demand)) {
    tasks_.fail_setup(turn, "pre-run hook \"network\" failed: " + *failure);
    return true;
  }
  return !network_.is_ready() && network_.is_gone() && !was_gone;
}

bool AllocRunner::start_tasks(Turn& turn) {
  if (ended()) return false;
  bool moved = false;
  for (auto& [name, task] : tasks_.all()) moved = task.recover_if_possible(turn) || moved;
  if (!folder_.is_whole()) return moved;
  // A task waits for its driver before it waits for the network, which that driver may have to create.
  for (auto& [name, task] : tasks_.all()) moved = task.prepare_if_possible(turn) || moved;
  return moved || (has_network() && !awaits_guard() && tasks_.start_next(turn, is<Stopping>()));
}

// Persists any unsaved state, as the last step of advance(). Returns true if the write was skipped because the store is
// not persistent, so that advance() handles the result immediately.
bool AllocRunner::write(Turn& turn) {
  if (!is<Refused>()) sum_up();
  if (tasks_.have_changes() || network_.has_changes()) record_.tasks_changed();
  if (!record_.wants_write()) return false;
  const bool keeps = facilities_.store.keeps();
  if (keeps) {
    StoredTasks stored{.dir_made = folder_.was_made(),
                       .tasks = {},
                       .network = network_.stored(),
                       .boot_id = folder_.boot_id(),
                       .unhealthy_checks = alloc().unhealthy_checks,
                       .awaits_checks = awaits_checks_,
                       .ran_too_long = is_timed_out()};
    for (const auto& [name, task] : tasks_.all()) stored.tasks.emplace(name, task.stored());
    record_.write(turn, alloc(), stored);
  } else {
    record_.skip_write();
  }
  for (auto& [name, task] : tasks_.all()) task.mark_saved();
  network_.mark_saved();
  return !keeps;
}

void AllocRunner::sum_up() {
  tasks_.sum_up(placement_.alloc);
  placement_.alloc.tasks_stopping =
      !alloc().terminal() && tasks_.is_main_task_stopping(is_destroyed_ || is<Stopping>());
  if (model::serving_if_reachable(alloc()) != model::Serving::serving) awaits_checks_ = true;
  if (!is_timed_out() || !tasks_.have_ended()) return;
  placement_.alloc.client_status = model::ClientStatus::complete;
  placement_.alloc.client_description = model::timeout_description;
  for (auto& [name, task] : placement_.alloc.task_states) task.timed_out = true;
}

// ---- accessors

bool AllocRunner::is_timed_out() const {
  return (is<Stopping>() && base::get<Stopping>(life_).ran_too_long) ||
         (is<Ended>() && base::get<Ended>(life_).ran_too_long);
}

bool AllocRunner::awaits_guard() const {
  return facilities_.config.private_services.enabled && !is_guarded_ && placement_.group != nullptr &&
         (own_network(*placement_.group) != nullptr || !model::host_ports_of(alloc().allocated_resources).empty());
}

void AllocRunner::guard_written(Turn& turn) {
  is_guarded_ = true;
  advance(turn);
}

bool AllocRunner::awaits_deregistration() const {
  const auto group_awaits = [](const auto* state) {
    return state && state->delay && state->delay->awaits_deregistration();
  };
  return group_awaits(base::get_if<Running>(&life_)) || group_awaits(base::get_if<Stopping>(&life_)) ||
         std::ranges::any_of(tasks_.all(),
                             [](const auto& entry) { return entry.second.runner().awaits_deregistration(); });
}

WallTime AllocRunner::ended_at() const {
  WallTime last;
  for (const auto& [name, task] : tasks_.all()) last = std::max(last, task.runner().state().finished_at);
  return last;
}

bool AllocRunner::waits_for_drivers() const {
  return std::ranges::any_of(tasks_.all(), [&](const auto& entry) {
    return !entry.second.is_dead() && !facilities_.drivers.is_detected(entry.second.spec().driver);
  });
}

std::optional<Duration> AllocRunner::longest_disconnect() const {
  if (is_destroyed_ || tasks_.have_ended()) return std::nullopt;
  return placement_.group->stop_on_client_after();
}

AllocCounts AllocRunner::counts() const {
  AllocCounts out{is<Waiting>(), folder_.is_migrating(), {}};
  for (const auto& [name, task] : tasks_.all()) out.tasks[name] = task.runner().counts();
  return out;
}

}  // namespace core::client
