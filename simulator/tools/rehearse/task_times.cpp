#include "simulator/tools/rehearse/task_times.hpp"

#include <algorithm>
#include <optional>

namespace simulator::rehearse {
namespace {

// Returns the time from the earliest `first` event to the next `second` event.
std::optional<Duration> time_between(const model::TaskState& task, std::string_view first, std::string_view second) {
  const auto from = std::ranges::find(task.events, first, &model::TaskEvent::type);
  const auto to = std::ranges::find(from, task.events.end(), second, &model::TaskEvent::type);
  if (to == task.events.end() || to->time < from->time) return std::nullopt;
  return Duration{to->time - from->time};
}

// Estimates how long the allocation's checks took to pass after its tasks started. It subtracts `min_healthy_time` from
// the time that the allocation took to become healthy.
Duration time_to_pass_checks(const model::Allocation& alloc, const model::TaskGroup& group) {
  const auto has_checks = [](const auto& owner) {
    return std::ranges::any_of(owner.services, [](const model::Service& service) { return !service.checks.empty(); });
  };
  if (!has_checks(group) && std::ranges::none_of(group.tasks, has_checks)) return {};
  const auto& status = alloc.deployment_status;
  if (!group.update || alloc.deployment_id.empty() || !status || status->healthy != true) return {};
  core::WallTime started;
  for (const auto& [name, task] : alloc.task_states) started = std::max(started, task.started_at);
  const Duration healthy_after = status->timestamp - started;
  // A health status set after the deadline belongs to an in-place update.
  if (healthy_after > group.update->healthy_deadline) return {};
  return std::max(healthy_after - group.update->min_healthy_time, Duration{});
}

}  // namespace

TaskTimes::TaskTimes(const std::vector<model::Allocation>& allocs) {
  for (const model::Allocation& alloc : allocs) {
    const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
    if (group == nullptr) continue;
    const Duration checks = time_to_pass_checks(alloc, *group);
    for (const auto& [name, task] : alloc.task_states) {
      const model::Task* const spec = group->find_task(name);
      if (spec == nullptr) continue;
      const auto start = time_between(task, "Task Setup", "Started");
      const auto stop = time_between(task, "Killing", "Terminated");
      const bool finished = task.state == model::TaskRunState::dead && !task.failed && task.started_at.is_set() &&
                            task.finished_at >= task.started_at &&
                            std::ranges::count(task.events, "Killing", &model::TaskEvent::type) == 0;
      for (TaskSamples* const into : {&samples_[key_of(alloc, name)], &all_}) {
        if (start) into->starts.push_back(*start + (spec->lifecycle ? Duration{} : checks));
        if (stop) into->stops.push_back(*stop);
        if (finished) into->runs.push_back(task.finished_at - task.started_at);
      }
    }
  }
}

TaskTimes::Key TaskTimes::key_of(const model::Allocation& alloc, const std::string& task) {
  return {alloc.namespace_, alloc.job->parent_id.empty() ? alloc.job_id : alloc.job->parent_id, alloc.task_group, task};
}

const TaskSamples* TaskTimes::find(const model::Allocation& alloc, const std::string& task) const {
  const auto found = samples_.find(key_of(alloc, task));
  return found == samples_.end() ? nullptr : &found->second;
}

}  // namespace simulator::rehearse
