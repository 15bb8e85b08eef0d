#include "simulator/rules/jobs/finished_work.hpp"

#include <algorithm>

namespace simulator::promises {

// A process may exit with 0 when it is told to stop. Other signals, as for a changed template, do not end its work.
void FinishedWork::signalled(const Process& process) {
  if (process.on_client == nullptr) return;
  const auto task = process.on_client->task_states.find(process.task);
  if (task != process.on_client->task_states.end() &&
      std::ranges::count(task->second.events, "Killing", &model::TaskEvent::type) > 0)
    killed_.emplace(process.alloc_id, process.task);
}

void FinishedWork::ended(const Process& process, bool well) {
  if (well && !killed_.contains({process.alloc_id, process.task})) finished_.emplace(process.alloc_id, process.task);
}

bool FinishedWork::is_done(const Hosts& hosts, const model::Allocation& alloc) const {
  if (alloc.client_status != model::ClientStatus::complete || was_cut_short(alloc)) return false;
  const bool has_seen_processes =
      plays_processes_ && !past_.is_inherited(alloc) && hosts.plugin_faults(alloc) != Hosts::PluginFaults::lied;
  const auto& tasks = spec_of(alloc).tasks;
  const bool has_leader = std::ranges::any_of(tasks, &model::Task::leader);
  return std::ranges::all_of(tasks, [&](const model::Task& task) {
    if (has_leader ? !task.leader : task.lifecycle.has_value()) return true;
    if (has_seen_processes) return finished_.contains({alloc.id, task.name});
    const auto state = alloc.task_states.find(task.name);
    return !alloc.server_terminal() || (state != alloc.task_states.end() && state->second.started_at.is_set());
  });
}

std::int64_t instances_of_run(const model::Job& job) {
  std::int64_t total = 0;
  for (const model::TaskGroup& group : job.task_groups) total += group.count.value_or(0);
  return is_per_node(job) ? std::min<std::int64_t>(total, 1) : total;
}

}  // namespace simulator::promises
