#include "simulator/tools/rehearse/task_times.hpp"

#include <algorithm>
#include <optional>

#include "simulator/tools/rehearse/stand_ins.hpp"

namespace simulator::rehearse {
namespace {

// Returns the time from the earliest `first` event to the next `second` event.
std::optional<Duration> time_between(const model::TaskState& task, std::string_view first, std::string_view second) {
  const auto from = std::ranges::find(task.events, first, &model::TaskEvent::type);
  const auto to = std::ranges::find(from, task.events.end(), second, &model::TaskEvent::type);
  if (to == task.events.end() || to->time < from->time) return std::nullopt;
  return Duration{to->time - from->time};
}

int place_in_lifecycle(const model::Task& task) {
  if (!task.lifecycle) return 1;
  return task.lifecycle->hook == "prestart" ? 0 : task.lifecycle->hook == "poststart" ? 2 : 3;
}

// Leaves out the wait for the tasks before it in the lifecycle, because the copy runs those too.
std::optional<Duration> time_to_start(const model::Allocation& alloc, const model::TaskGroup& group,
                                      const model::Task& spec, const model::TaskState& task) {
  auto out = time_between(task, "Task Setup", "Started");
  if (!out) return out;
  const std::int64_t started =
      std::ranges::find(task.events, "Task Setup", &model::TaskEvent::type)->time + out->count();
  for (const auto& [name, other] : alloc.task_states) {
    const model::Task* const earlier = group.find_task(name);
    if (earlier == nullptr || place_in_lifecycle(*earlier) >= place_in_lifecycle(spec)) continue;
    for (const model::TaskEvent& event : other.events)
      if ((event.type == "Started" || event.type == "Terminated") && event.time <= started)
        out = std::min(*out, Duration{started - event.time});
  }
  return out;
}

// Estimates how long the allocation's checks took to pass after its tasks started. It subtracts `min_healthy_time` from
// the time that the allocation took to become healthy. Returns nullopt if that time is not recorded.
std::optional<Duration> time_to_pass_checks(const model::Allocation& alloc, const model::TaskGroup& group) {
  if (!has_checks(group)) return Duration{};
  const auto& status = alloc.deployment_status;
  if (!health_includes_checks(group) || !status || status->healthy != true) return std::nullopt;
  // An in-place update judges the health again.
  if (alloc.job->job_modify_index > alloc.create_index) return std::nullopt;
  core::WallTime started;
  for (const auto& [name, task] : alloc.task_states) {
    // A restart overwrites `started_at`, but the first start stays among the events for a while.
    const auto first = std::ranges::find(task.events, "Started", &model::TaskEvent::type);
    started = std::max(started, first == task.events.end() ? task.started_at : core::WallTime{first->time});
  }
  // An upgrade of Nomad judges the health of old system allocations for the first time.
  if (status->timestamp < started || status->timestamp - started > group.update->healthy_deadline) return std::nullopt;
  // Without a deployment, the health was judged for a migration.
  const Duration min_healthy_time =
      alloc.deployment_id.empty() && group.migrate ? group.migrate->min_healthy_time : group.update->min_healthy_time;
  if (alloc.deployment_id.empty() && group.migrate && group.migrate->health_check != "checks") return std::nullopt;
  return std::max(status->timestamp - started - min_healthy_time, Duration{});
}

bool has_pulled(const model::TaskState& task) {
  return std::ranges::any_of(task.events, [](const model::TaskEvent& event) {
    return event.driver_message.starts_with("Downloading image") || event.driver_message.starts_with("Pulling image");
  });
}

}  // namespace

TaskTimes::TaskTimes(const std::vector<model::Allocation>& allocs) {
  for (const model::Allocation& alloc : allocs) {
    const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
    if (group == nullptr) continue;
    const std::optional<Duration> group_checks = time_to_pass_checks(alloc, *group);
    for (const auto& [name, task] : alloc.task_states) {
      const model::Task* const spec = group->find_task(name);
      if (spec == nullptr) continue;
      const auto start = time_to_start(alloc, *group, *spec, task);
      const auto stop = time_between(task, "Killing", "Terminated");
      const bool finished = task.state == model::TaskRunState::dead && !task.failed && task.started_at.is_set() &&
                            task.finished_at >= task.started_at &&
                            std::ranges::count(task.events, "Killing", &model::TaskEvent::type) == 0;
      const std::optional<Duration> checks = spec->lifecycle ? Duration{} : group_checks;
      for (TaskSamples* const into : {&samples_[key_of(alloc, name)], &all_}) {
        if (start && !checks) into->partial_starts.push_back(*start);
        if (start && checks) {
          into->starts.push_back(*start + *checks);
          into->includes_checks |= has_checks(*group);
          into->includes_pull |= has_pulled(task);
        }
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
