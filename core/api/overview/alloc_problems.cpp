#include "core/api/overview/alloc_problems.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "core/api/allocs/task_events.hpp"
#include "core/api/overview/client_findings.hpp"
#include "core/describe/text.hpp"

namespace core::api {
namespace {

/// How long after its `min_healthy_time` an allocation may take to be reported healthy.
constexpr Duration health_report_grace = 5s;
/// How long a task may take to pass its checks, beyond their interval, before that is a problem.
constexpr Duration first_pass_grace = 1min;
/// How long a prestart task of a service may run before that is a warning.
constexpr Duration prestart_grace = 1min;
/// How long anything else may delay a start, such as the download of an image.
constexpr Duration start_grace = 10min;
/// How long a failure is shown after the task runs again. Repeated failures are shown at least until the next one is
/// overdue.
constexpr Duration failure_shown_for = 10min;
/// Failures within this time of the last one count as repeated.
constexpr Duration repetition_window = 1h;
constexpr std::int64_t max_predecessors_counted = 50;

WallTime last_start(const model::Allocation& alloc) {
  WallTime last;
  for (const auto& [name, task] : alloc.task_states) last = std::max(last, task.started_at);
  return last;
}

const model::UnhealthyCheck& worst_check(const model::Allocation& alloc) {
  return *std::ranges::min_element(alloc.unhealthy_checks, {}, [&](const model::UnhealthyCheck& check) {
    return std::tuple(model::is_ignored(alloc, check), check.pending, check.flapping);
  });
}

CauseFacts check_facts(const model::Allocation& alloc) {
  if (alloc.unhealthy_checks.empty() || model::is_ignored(alloc, worst_check(alloc))) return {};
  return {.reason = "check", .service = worst_check(alloc).service, .check = worst_check(alloc).check};
}

Problem check_problem(const model::Allocation& alloc) {
  const model::UnhealthyCheck& worst = worst_check(alloc);
  return alloc_problem(alloc, cause_of("check-failing", "",
                                       fmt::format(R"(Group "{}" is running, but the {} {}.)", alloc.task_group,
                                                   model::check_words(worst.check, worst.service),
                                                   worst.pending    ? "has not passed since its task started"
                                                   : worst.flapping ? "fails now and then"
                                                                    : "fails"),
                                       alloc.modify_time, check_facts(alloc)));
}

bool is_first_pass_overdue(const model::Allocation& alloc, WallTime now) {
  const model::TaskGroup& group = *alloc.job->find_group(alloc.task_group);
  Duration longest{};
  const auto add = [&](const std::vector<model::Service>& services) {
    for (const model::Service& service : services)
      for (const model::ServiceCheck& check : service.checks) longest = std::max(longest, check.interval);
  };
  add(group.services);
  for (const model::Task& task : group.tasks) add(task.services);
  return now >= last_start(alloc) + longest + first_pass_grace;
}

// A stopped allocation no longer reports its checks. If its tasks were running, only those can have kept it unhealthy.
bool waited_for_checks(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr || !group->update || group->update->health_check != "checks") return false;
  const auto has_checks = [](const model::Service& service) { return !service.checks.empty(); };
  bool is_checked = std::ranges::any_of(group->services, has_checks);
  for (const model::Task& task : group->tasks) {
    const auto state = alloc.task_states.find(task.name);
    if (!task.lifecycle && (state == alloc.task_states.end() || !state->second.started_at.is_set())) return false;
    is_checked = is_checked || std::ranges::any_of(task.services, has_checks);
  }
  return is_checked;
}

}  // namespace

TaskCause unhealthy_cause(const model::Allocation& alloc) {
  if (auto cause = prestart_wait(alloc)) return std::move(*cause);
  TaskCause out =
      cause_of("unhealthy", "", "The allocation was marked unhealthy.", alloc.modify_time, check_facts(alloc));
  for (const auto& [name, task] : alloc.task_states)
    for (const model::TaskEvent& event : events_of(task)) {
      if (event.type != "Alloc Unhealthy") continue;
      out.text = event.display_message;
      if (waited_for_checks(alloc)) out.facts.reason = "check";
    }
  if (!out.facts.check.empty())
    out.text = fmt::format("The {} did not pass in time.", model::check_words(out.facts.check, out.facts.service));
  return out;
}

std::optional<TaskCause> undecided_cause(const model::Allocation& alloc, const model::Deployment& deployment) {
  // A client that is lost may have been unable to report the health.
  const bool is_known = alloc.client_status == model::ClientStatus::running ||  //
                        alloc.client_status == model::ClientStatus::complete;
  if (!is_known || alloc.health().has_value() || !waited_for_checks(alloc)) return std::nullopt;
  const model::TaskGroup& group = *alloc.job->find_group(alloc.task_group);
  WallTime stopped{deployment.modify_time};
  for (const auto& [name, task] : alloc.task_states)
    for (const model::TaskEvent& event : events_of(task))
      if (event.type == "Killing")
        stopped = std::min(stopped, WallTime{event.time} + -group.shutdown_delay.value_or(Duration{}));
  const WallTime started = std::max(last_start(alloc), WallTime{deployment.create_time});
  if (stopped < started + group.update->min_healthy_time + health_report_grace) return std::nullopt;
  TaskCause out = cause_of("unhealthy", "", "Its tasks ran, but their checks did not pass in time.", alloc.modify_time,
                           check_facts(alloc));
  if (alloc.client_status == model::ClientStatus::running && out.facts.check.empty()) return std::nullopt;
  out.facts.reason = "check";
  return out;
}

Problem AllocJudge::unreachable(const model::Allocation& alloc) const {
  const Outage* const outage = cluster_.outage_of(alloc.node_id);
  return alloc_problem(alloc, cause_of("node-unreachable", "", cluster_.outage_text(alloc), alloc.modify_time,
                                       {.shared_key = outage != nullptr ? outage->key : "",
                                        .shared_text = "Nodes stopped sending heartbeats."}));
}

const model::Allocation* AllocJudge::failed_predecessor(const model::Allocation& alloc) const {
  if (alloc.previous_allocation.empty()) return nullptr;
  const auto before = call_.state().alloc(alloc.previous_allocation);
  const bool has_failed = before != nullptr && before->client_status == model::ClientStatus::failed &&
                          before->job != nullptr && before->job->version == alloc.job->version;
  return has_failed ? before.get() : nullptr;
}

// A reschedule resets a task's restarts. Without its predecessors, a long outage would always look new.
Problem AllocJudge::task_problem(const model::Allocation& alloc, TaskCause cause) const {
  std::int64_t earlier = 0;
  for (const model::Allocation* one = failed_predecessor(alloc); one != nullptr && earlier < max_predecessors_counted;
       one = failed_predecessor(*one)) {
    ++earlier;
    cause.time = std::min(cause.time, one->create_time);
    spend_on_row(call_.budget);
  }
  if (alloc.deployment_status && alloc.deployment_status->canary)
    add_note(cause, fmt::format("This is a canary of version {}.", alloc.job->version));
  if (earlier > 0) add_note(cause, fmt::format("At least {} failed too.", counted(earlier, "earlier allocation")));
  return alloc_problem(alloc, std::move(cause));
}

std::optional<Problem> AllocJudge::failure(const model::Allocation& alloc, model::Serving serving) const {
  const WallTime now = call_.now.wall;
  if (serving == model::Serving::node_unreachable || alloc.client_status == model::ClientStatus::lost)
    return unreachable(alloc);
  if (serving != model::Serving::serving)
    if (auto problem = engine_problem(call_, alloc)) return problem;
  if (auto cause = task_cause(alloc, now)) return task_problem(alloc, std::move(*cause));
  if (alloc.client_status == model::ClientStatus::failed)
    return alloc_problem(alloc, cause_of("task-failed/allocation", "", alloc.client_description, alloc.modify_time));
  if (serving == model::Serving::checks_failing) return check_problem(alloc);
  if (!alloc.deployment_status || alloc.deployment_status->healthy != true) {
    // A replacement inherits its predecessor's problem until it has run for recovery_time. Otherwise a repeatedly
    // failing job would look healthy between failures.
    if (const WallTime started = last_start(alloc); !started.is_set() || now < started + recovery_time)
      if (const model::Allocation* const before = failed_predecessor(alloc))
        if (auto cause = task_cause(*before, now)) return task_problem(*before, std::move(*cause));
    if (auto problem = deployment_problem(alloc, serving)) return problem;
  }
  if (serving == model::Serving::checks_pending && is_first_pass_overdue(alloc, now)) return check_problem(alloc);
  return std::nullopt;
}

std::optional<Problem> AllocJudge::deployment_problem(const model::Allocation& alloc, model::Serving serving) const {
  if (deployment_ == nullptr || alloc.deployment_id != deployment_->id) return std::nullopt;
  if (alloc.deployment_status && alloc.deployment_status->healthy == false) {
    auto failed = failure_times(alloc).empty() ? std::nullopt : past_task_cause(alloc);
    Problem out = alloc_problem(alloc, failed ? std::move(*failed) : unhealthy_cause(alloc));
    out.is_critical = true;  // even if it only waits for a prestart task
    return out;
  }
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (!deployment_->active() || serving == model::Serving::tasks_not_running || group == nullptr || !group->update ||
      group->update->health_check == "manual")
    return std::nullopt;
  const Duration needed = group->update->min_healthy_time;
  WallTime started = last_start(alloc);
  // An allocation that was updated in place is older than its deployment, and must become healthy again.
  started = std::max(started, WallTime{deployment_->create_time});
  if (call_.now.wall < started + needed + health_report_grace) return std::nullopt;
  TaskCause cause = cause_of("unhealthy/stuck", "", "", started.unix_ns, check_facts(alloc));
  const std::string what =
      cause.facts.check.empty()
          ? "it has not been healthy"
          : fmt::format("the {} has not passed", model::check_words(cause.facts.check, cause.facts.service));
  const bool has_never_passed = !cause.facts.check.empty() && worst_check(alloc).pending;
  cause.text =
      fmt::format("Group \"{}\" is running, but {} {}.", alloc.task_group, what,
                  has_never_passed ? "since its task started" : "continuously for " + describe::duration_text(needed));
  return alloc_problem(alloc, std::move(cause));
}

std::optional<Problem> AllocJudge::warning(const model::Allocation& alloc, model::Serving serving) const {
  if (serving == model::Serving::tasks_not_running)
    if (auto problem = slow_start(alloc)) return problem;
  auto problem = engine_problem(call_, alloc);
  if (!problem) problem = recent_failures(alloc);
  if (!problem) problem = finding_warning(alloc);
  if (problem) problem->is_critical = false;
  return problem;
}

std::optional<Problem> AllocJudge::slow_start(const model::Allocation& alloc) const {
  const bool is_batch = alloc.job->runs_to_completion();
  if (auto cause = prestart_wait(alloc)) {
    if (call_.now.wall < WallTime{cause->time} + (is_batch ? start_grace : prestart_grace)) return std::nullopt;
    return alloc_problem(alloc, std::move(*cause));
  }
  if (last_start(alloc).is_set() || call_.now.wall < WallTime{alloc.create_time} + start_grace) return std::nullopt;
  TaskCause cause = cause_of("slow-start", "", "Its client has not reported on the allocation yet.", alloc.create_time);
  std::int64_t latest = 0;
  for (const auto& [name, task] : alloc.task_states) {
    const std::vector<model::TaskEvent> events = events_of(task);
    if (events.empty() || events.back().time <= latest) continue;
    latest = events.back().time;
    cause.task = name;
    cause.text =
        fmt::format("Task \"{}\" has not started yet. Its last event: {}", name, events.back().display_message);
  }
  return alloc_problem(alloc, std::move(cause));
}

std::optional<Problem> AllocJudge::recent_failures(const model::Allocation& alloc) const {
  std::vector<WallTime> times = failure_times(alloc);
  const model::Allocation* const failed = times.empty() ? failed_predecessor(alloc) : &alloc;
  if (failed == nullptr) return std::nullopt;
  if (alloc.reschedule_tracker)
    for (const model::RescheduleEvent& event : alloc.reschedule_tracker->events)
      times.push_back(WallTime{event.reschedule_time});
  if (times.empty()) return std::nullopt;
  std::ranges::sort(times, std::greater<>());
  const WallTime last = times.front();
  std::erase_if(times, [&](WallTime time) { return time + repetition_window < last; });
  const Duration shown_for = times.size() > 1 ? std::max(failure_shown_for, 2 * (last - times[1])) : failure_shown_for;
  auto cause = call_.now.wall < last + shown_for ? past_task_cause(*failed) : std::nullopt;
  if (!cause) return std::nullopt;
  cause->facts.failures = std::ssize(times);
  // What kept an earlier allocation from starting does not hold up this one.
  cause->facts.shared_key.clear();
  const auto kind = times.size() > 1 ? model::ProblemKind("restarts/repeated") : model::ProblemKind("restarts");
  return alloc_problem(*failed, cause_of(kind, cause->task, cause->text, cause->time, cause->facts));
}

}  // namespace core::api
