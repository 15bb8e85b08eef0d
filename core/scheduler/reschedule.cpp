#include "core/scheduler/reschedule.hpp"

#include <algorithm>

#include "core/scheduler/batch_work.hpp"
#include "core/scheduler/progress.hpp"

namespace core::scheduler {
namespace {

// The first task that fails makes the allocation fail. Others may end much later, such as a poststop task, and must not
// move the time, because their reports cause no evaluation. If no task has failed, the last task's end counts.
WallTime reported_failure_time(const model::Allocation& alloc) {
  WallTime first_failure, last_end;
  for (const auto& [name, task] : alloc.task_states) {
    last_end = std::max(last_end, task.finished_at);
    if (task.failed && task.finished_at.is_set() && (!first_failure.is_set() || task.finished_at < first_failure))
      first_failure = task.finished_at;
  }
  return first_failure.is_set() ? first_failure : last_end;
}

}  // namespace

bool is_to_keep_running(const model::Job& job, std::string_view group) {
  if (!job.is_service() && !job.is_system()) return false;
  const model::TaskGroup* const found = job.find_group(group);
  return found == nullptr || std::ranges::any_of(found->tasks, [](const model::Task& task) { return !task.lifecycle; });
}

bool counts_as_failed(const model::Allocation& alloc, const model::Allocation& report) {
  if (report.client_status != model::ClientStatus::complete) return report.client_status == model::ClientStatus::failed;
  if (alloc.server_terminal() || alloc.job == nullptr || alloc.job->runs_to_completion()) return false;
  // Without a main task it completes at once, and its deployment would place the next one without a delay.
  if (!is_to_keep_running(*alloc.job, alloc.task_group))
    return alloc.job->is_service() && !alloc.deployment_id.empty() && !was_healthy(report);
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr || was_killed(report, *group)) return false;
  // A main task that exits is restarted, or fails. So only a leader can complete the allocation.
  return std::ranges::any_of(group->tasks, [&](const model::Task& task) {
    const auto state = report.task_states.find(task.name);
    return task.leader && state != report.task_states.end() && state->second.started_at.is_set();
  });
}

const model::ReschedulePolicy* reschedule_policy(const model::Allocation& alloc) {
  if (alloc.job == nullptr) return nullptr;
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  return group == nullptr || !group->reschedule_policy ? nullptr : &*group->reschedule_policy;
}

WallTime failure_time(const model::Allocation& alloc) {
  const WallTime reported = reported_failure_time(alloc);
  if (alloc.modify_time == 0) return reported;
  if (!reported.is_set()) return WallTime{alloc.modify_time};
  // That is the client's clock, and may be wrong by hours. By the servers' own it was after the allocation was made,
  // and before they heard of it.
  return std::min(std::max(reported, WallTime{alloc.create_time}), WallTime{alloc.modify_time});
}

Duration next_delay(const model::Allocation& alloc) {
  const model::ReschedulePolicy* const policy = reschedule_policy(alloc);
  if (policy == nullptr) return {};
  if (!alloc.reschedule_tracker || alloc.reschedule_tracker->events.empty()) return policy->delay;
  const auto& events = alloc.reschedule_tracker->events;
  const Duration last = events.back().delay;
  Duration delay = policy->delay;
  if (policy->delay_function == "exponential") {
    delay = last * 2;
  } else if (policy->delay_function == "fibonacci") {
    if (events.size() >= 2) {
      const Duration before = events[events.size() - 2].delay;
      // After the cap was reached and the delay fell back to the base, a new series starts.
      const bool fell_back = before == policy->max_delay && last == policy->delay;
      delay = fell_back ? last : last + before;
    }
  } else {
    return delay;
  }
  delay = std::max(delay, policy->delay);  // the earlier delays may be those of a version with a shorter one
  if (policy->max_delay <= Duration{} || delay <= policy->max_delay) return delay;
  const std::int64_t ran_for = failure_time(alloc).unix_ns - events.back().reschedule_time;
  return ran_for > policy->max_delay.count() ? policy->delay : policy->max_delay;
}

bool has_attempts_left(const model::Allocation& alloc, WallTime given_up) {
  const model::ReschedulePolicy* const policy = reschedule_policy(alloc);
  if (policy == nullptr) return false;
  if (policy->unlimited) return true;
  if (policy->attempts <= 0) return false;
  if (!alloc.reschedule_tracker || alloc.reschedule_tracker->events.empty()) return true;
  const auto attempted = std::ranges::count_if(alloc.reschedule_tracker->events, [&](const auto& event) {
    return given_up.unix_ns - event.reschedule_time < policy->interval.count();
  });
  return attempted < policy->attempts && next_delay(alloc) < policy->interval;
}

std::optional<WallTime> next_attempt(const model::Allocation& alloc, WallTime given_up) {
  if (!has_attempts_left(alloc, given_up)) return std::nullopt;
  return given_up + next_delay(alloc);
}

std::optional<WallTime> reschedule_time(const model::Allocation& alloc) {
  const model::ReschedulePolicy* const policy = reschedule_policy(alloc);
  if (policy == nullptr || !counts_as_failed(alloc)) return std::nullopt;
  if (alloc.desired_status == model::DesiredStatus::stop) return std::nullopt;
  const WallTime failed = failure_time(alloc);
  if (!failed.is_set()) return std::nullopt;
  return next_attempt(alloc, failed);
}

model::RescheduleTracker next_tracker(const model::Allocation& failed, WallTime now) {
  model::RescheduleTracker tracker;
  const model::ReschedulePolicy* const policy = reschedule_policy(failed);
  if (failed.reschedule_tracker) {
    const auto& events = failed.reschedule_tracker->events;
    if (policy != nullptr && policy->attempts > 0) {
      for (const auto& event : events)
        if (now.unix_ns - event.reschedule_time <= policy->interval.count()) tracker.events.push_back(event);
    } else {
      const std::size_t from = events.size() > past_events_kept ? events.size() - past_events_kept : 0;
      tracker.events.assign(events.begin() + static_cast<std::ptrdiff_t>(from), events.end());
    }
  }
  tracker.events.push_back({now.unix_ns, failed.id, failed.node_id, next_delay(failed)});
  return tracker;
}

}  // namespace core::scheduler
