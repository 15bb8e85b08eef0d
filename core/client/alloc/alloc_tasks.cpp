#include "core/client/alloc/alloc_tasks.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/alloc/lifecycle.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/services/check_address.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/model/event_reason.hpp"

namespace core::client {

AllocTasks::AllocTasks(Turn& turn, const Facilities& facilities, const Placement& placement,
                       const GroupNetwork& network, const StoredTasks* stored)
    : facilities_(facilities), placement_(placement) {
  if (placement.group == nullptr) return;
  // Restored tasks wait for the servers' allocation list, because the allocation may have been replaced while the agent
  // was down. Allocations of system jobs never move to another node, so their tasks do not wait.
  const bool wait_for_servers = stored != nullptr && !placement.alloc.job->is_system();
  const StoredTask nothing;
  for (const model::Task& spec : placement.group->tasks) {
    const bool is_stored = stored != nullptr && stored->tasks.contains(spec.name);
    tasks_.try_emplace(spec.name, turn, facilities, placement, network, spec,
                       is_stored ? stored->tasks.at(spec.name) : nothing, wait_for_servers);
  }
  // A crash between the allocation's two files leaves it stored without its tasks.
  if (stored == nullptr || stored->tasks.empty()) note(turn, task_event::received());
}

Task* AllocTasks::find(const std::string& name) {
  const auto found = tasks_.find(name);
  return found == tasks_.end() ? nullptr : &found->second;
}

void AllocTasks::note(Turn& turn, const model::TaskEvent& event) {
  for (auto& [name, task] : tasks_)
    if (!task.is_dead()) task.note(turn, event);
}

void AllocTasks::fail_setup(Turn& turn, const std::string& why) {
  for (auto& [name, task] : tasks_) task.feed(turn, TaskRunner::SetupFailed{"failed to setup alloc: " + why});
}

void AllocTasks::leave_lost_network(Turn& turn, bool at_once) {
  const auto needs_it = [&](const auto& entry) {
    return entry.second.waits_to_prepare() || may_start(entry.second, false);
  };
  if (!at_once && std::ranges::none_of(tasks_, needs_it)) return;
  const model::TaskEvent why = task_event::restart_signaled(model::event_text(model::EventReason::network_lost));
  for (auto& [name, task] : tasks_)
    if (task.is_running() && task.runner().awaited() == TaskRunner::Awaited::nothing)
      task.feed(turn, TaskRunner::RestartRequested{.event = why, .no_shutdown_delay = true});
}

bool AllocTasks::start_next(Turn& turn, bool is_stopping) {
  bool moved = false;
  for (auto& [name, task] : tasks_) {
    // A task waits until its driver is fingerprinted. That can take a while, because fingerprinting runs programs or
    // queries a container engine.
    if (!may_start(task, is_stopping) || !facilities_.drivers.is_detected(task.spec().driver)) continue;
    if (const auto mistake = service_without_address()) {
      fail_setup(turn, "pre-run hook \"group_services\" failed: " + *mistake);
      return true;
    }
    task.feed(turn, TaskRunner::Begin{});
    moved = true;
  }
  return moved;
}

bool AllocTasks::may_start(const Task& task, bool is_stopping) const {
  if (!task.runner().waiting()) return false;
  const auto each = [&](auto holds) {
    return std::ranges::all_of(tasks_, [&](const auto& entry) { return holds(entry.second); });
  };
  if (is_poststop(task.spec()))
    return each([](const Task& other) { return is_poststop(other.spec()) || other.is_dead(); });
  if (is_stopping) return false;
  if (has_hook(task.spec(), "prestart"))
    return each([](const Task& other) { return !other.runner().restarts_with_group(); });
  // If the group has no main task, poststart tasks wait only for the prestart tasks.
  if (has_hook(task.spec(), "poststart") && !each([](const Task& other) { return other.spec().lifecycle.has_value(); }))
    return each([](const Task& other) { return other.spec().lifecycle || other.runner().has_started(); });
  return each([](const Task& other) {
    if (!has_hook(other.spec(), "prestart")) return true;
    return is_sidecar(other.spec()) ? other.runner().has_started() : other.is_dead() && !other.runner().state().failed;
  });
}

std::optional<std::string> AllocTasks::service_without_address() const {
  if (placement_.group->services.empty() || has_any_started()) return std::nullopt;
  const TaskPlace place = place_of_group();
  const TaskEnv env(place);
  for (const model::Service& written : placement_.group->services) {
    const model::Service service = interpolated(env, written);
    const auto reached = service_address(place, service.address, service.address_mode, service.port_label);
    if (!reached) return fmt::format("unable to get address for service \"{}\": {}", service.name, reached.error());
  }
  return std::nullopt;
}

bool AllocTasks::note_reason_to_stop(Turn& turn) {
  std::optional<model::TaskEvent> why;
  bool any_lives = false;
  bool only_sidecars = true;
  for (const auto& [name, task] : tasks_) {
    if (is_poststop(task.spec())) continue;
    if (!task.is_dead()) {
      any_lives = true;
      only_sidecars = only_sidecars && is_sidecar(task.spec());
    } else if (task.runner().state().failed) {
      // If a task has failed and the leader task has also ended, the leader is reported as the reason.
      if (!why) why = task_event::sibling_failed(name);
    } else if (task.spec().leader) {
      why = task_event::leader_dead();
    }
  }
  if (!any_lives) return false;
  if (!why && only_sidecars) why = task_event::main_tasks_dead();
  if (!why) return false;
  for (auto& [name, task] : tasks_)
    if (!task.is_dead() && !is_poststop(task.spec())) task.note(turn, *why);
  return true;
}

bool AllocTasks::kill_next(Turn& turn, bool poststop_too, TaskRunner::KillRequested request) {
  std::optional<int> rank;
  for (const auto& [name, task] : tasks_)
    if (!task.is_dead() && (poststop_too || !is_poststop(task.spec())))
      rank = std::min(rank.value_or(kill_order(task.spec())), kill_order(task.spec()));
  bool moved = false;
  for (auto& [name, task] : tasks_) {
    if (task.is_dead() || task.runner().being_killed() || kill_order(task.spec()) != rank) continue;
    task.feed(turn, request);
    moved = true;
  }
  return moved;
}

bool AllocTasks::have_ended() const {
  return std::ranges::all_of(tasks_, [](const auto& entry) { return entry.second.is_dead(); });
}

bool AllocTasks::has_any_started() const {
  return std::ranges::any_of(tasks_,
                             [](const auto& entry) { return entry.second.runner().state().started_at.is_set(); });
}

bool AllocTasks::is_any_running() const {
  return std::ranges::any_of(tasks_, [](const auto& entry) { return entry.second.is_running(); });
}

bool AllocTasks::is_main_task_stopping(bool group_stops) const {
  return std::ranges::any_of(tasks_, [&](const auto& entry) {
    const Task& task = entry.second;
    return task.runner().restarts_with_group() ||
           (has_hook(task.spec(), "") && task.is_running() && (group_stops || task.runner().is_ending()));
  });
}

bool AllocTasks::are_idle() const {
  return std::ranges::all_of(tasks_, [](const auto& entry) { return entry.second.is_idle(); });
}

bool AllocTasks::have_changes() const {
  return std::ranges::any_of(tasks_, [](const auto& entry) { return entry.second.has_changes(); });
}

void AllocTasks::sum_up(model::Allocation& alloc) const {
  bool failed = false;
  bool running = false;
  bool pending = false;
  for (const auto& [name, task] : tasks_) {
    const model::TaskState& state = task.runner().state();
    failed = failed || (state.state == model::TaskRunState::dead && state.failed);
    running = running || state.state == model::TaskRunState::running;
    pending = pending || state.state == model::TaskRunState::pending;
    alloc.task_states[name] = state;
    alloc.task_states[name].prefetched = task.is_prefetched();
  }
  alloc.client_status = failed    ? model::ClientStatus::failed
                        : running ? model::ClientStatus::running
                        : pending ? model::ClientStatus::pending
                                  : model::ClientStatus::complete;
  alloc.client_description = failed    ? "Failed tasks"
                             : running ? "Tasks are running"
                             : pending ? "No tasks have started"
                                       : "All tasks have completed";
}

}  // namespace core::client
