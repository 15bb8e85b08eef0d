#include "core/model/killed_tasks.hpp"

#include <algorithm>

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

}  // namespace core::model
