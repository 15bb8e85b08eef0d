#include "core/model/serving.hpp"

#include <algorithm>

namespace core::model {
namespace {

// A main task that has finished successfully does not count against the others.
bool main_tasks_run(const Allocation& alloc) {
  const TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr || alloc.client_status != ClientStatus::running) return false;
  bool any_runs = false;
  for (const Task& task : group->tasks) {
    if (task.lifecycle && !task.lifecycle->hook.empty()) continue;
    const auto found = alloc.task_states.find(task.name);
    if (found == alloc.task_states.end() || found->second.state == TaskRunState::pending || found->second.failed)
      return false;
    any_runs = any_runs || found->second.state == TaskRunState::running;
  }
  return any_runs;
}

}  // namespace

bool is_reachable(const Node* node) {
  return node != nullptr && node->status != NodeStatus::down && node->status != NodeStatus::disconnected;
}

Serving serving_of(const Allocation& alloc, const Node* node) {
  return alloc.terminal() || is_reachable(node) ? serving_if_reachable(alloc) : Serving::node_unreachable;
}

Serving serving_if_reachable(const Allocation& alloc) {
  if (alloc.terminal()) return Serving::stopped;
  if (alloc.client_status == ClientStatus::unknown) return Serving::node_unreachable;
  if (alloc.tasks_stopping || !main_tasks_run(alloc)) return Serving::tasks_not_running;
  if (alloc.unhealthy_checks.empty()) return Serving::serving;
  return std::ranges::all_of(alloc.unhealthy_checks, &UnhealthyCheck::pending) ? Serving::checks_pending
                                                                               : Serving::checks_failing;
}

}  // namespace core::model
