#include "core/model/killed_tasks.hpp"

#include <algorithm>

#include "core/model/event_details.hpp"

namespace core::model {

// Ignores sidecars and non-leader tasks, because they are also killed when the allocation completes normally.
bool has_killed_main_task(const Allocation& alloc, const TaskGroup& group) {
  const bool has_leader = std::ranges::any_of(group.tasks, &Task::leader);
  return std::ranges::any_of(group.tasks, [&](const Task& task) {
    if (has_leader ? !task.leader : task.lifecycle.has_value()) return false;
    const auto state = alloc.task_states.find(task.name);
    if (state == alloc.task_states.end()) return false;
    CompactList<TaskEvent> events(state->second.events);  // unpacks only a copy
    return std::ranges::count(events.write(), "Killing", &TaskEvent::type) > 0;
  });
}

std::optional<WallTime> last_crash(const Allocation& alloc) {
  std::optional<WallTime> last;
  if (!alloc.client_terminal() || alloc.job == nullptr || alloc.job->runs_to_completion()) return last;
  const auto note = [&](WallTime time) { last = std::max(last.value_or(time), time); };
  for (const auto& [name, task] : alloc.task_states) {
    if (task.failed && task.started_at.is_set()) note(task.finished_at);
    if (task.restarts == 0) continue;
    bool runs_undisturbed = false;
    for (const TaskEvent& event : task.events) {
      if (event.type == "Terminated" && runs_undisturbed && (event.exit_code != 0 || event.signal != 0) &&
          !event.details.contains(event_detail::interrupted))
        note(WallTime{event.time});
      if (event.type == "Started") runs_undisturbed = true;
      if (event.type == "Killing" || event.type == "Restart Signaled") runs_undisturbed = false;
    }
  }
  return last;
}

}  // namespace core::model
