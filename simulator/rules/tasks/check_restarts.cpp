#include "simulator/rules/tasks/check_restarts.hpp"
#include "core/model/event_reason.hpp"
#include "simulator/rules/judging.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::checkers {
namespace {

bool has_restart_rule(const JobCheck& one) { return one.check.check_restart && one.check.check_restart->limit > 0; }

// Returns the names of the tasks that a check applies to.
std::vector<std::string> subjects_of(const core::model::TaskGroup& group, const JobCheck& one) {
  if (!one.owner.empty()) return {one.owner};
  if (one.is_consuls() && !one.check.task_name.empty()) return {one.check.task_name};
  if (!one.service.task_name.empty()) return {one.service.task_name};
  std::vector<std::string> out;
  for (const core::model::Task& task : group.tasks)
    if (!task.lifecycle) out.push_back(task.name);
  return out;
}

// Returns why this check does not justify a restart now, or nullopt if it does.
std::optional<std::string> objection_to(const AllocSight& sight, const JobCheck& one) {
  if (!has_restart_rule(one)) return "the check has no check_restart";
  const core::model::CheckRestart& rule = *one.check.check_restart;
  const core::Duration failing = (rule.limit - 1) * one.check.interval;
  for (const std::string& subject : subjects_of(sight.group, one)) {
    const auto run = sight.host.tasks().find({sight.alloc.id, subject});
    if (run == sight.host.tasks().end()) return fmt::format("task {} has not started", subject);
    if (!run->second.ended && judged(sight.at - run->second.runs_since < at_least(rule.grace + failing)))
      return "the check's grace and limit have not been exceeded";
  }
  const auto truth = truth_of(sight, one);
  if (!truth || sight.at - one.lag() < one.calm(sight)) return std::nullopt;
  const io_sim::HostTask* const only =
      sight.group.tasks.size() == 1 ? sight.process(sight.group.tasks[0].name) : nullptr;
  // The client samples a check, so it may have missed the passing periods between injected failures.
  if (only != nullptr && only->life.check_failure && (!truth->passes || sight.at - truth->since <= one.lag() + failing))
    return std::nullopt;
  const bool began_healthy = only != nullptr && only->life.healthy_after == core::Duration{};
  if (truth->passes && (began_healthy || sight.at - truth->since > one.lag() + failing)) return "the check passes";
  if (!truth->passes && began_healthy && sight.at - truth->since < at_least(failing))
    return "the check has not failed `limit` times";
  return std::nullopt;
}

// Returns why the restart is not justified, or nullopt if it is. Several checks may share a name, and any of them
// can justify the restart.
std::optional<std::string> objection_to(const AllocSight& sight, const core::model::Task& task,
                                        std::string_view check_name) {
  std::optional<std::string> out;
  for (const JobCheck& one : checks_in(sight.group)) {
    if (!one.owner.empty() && one.owner != task.name) continue;
    if (!one.check.name.contains("${") && one.check.name != check_name) continue;
    const bool prepares = task.lifecycle && task.lifecycle->hook == "prestart" && !task.lifecycle->sidecar;
    out = one.owner.empty() && prepares ? "it is a prestart task" : objection_to(sight, one);
    if (!out) return std::nullopt;
  }
  return out.value_or("the task has no such check");
}

}  // namespace

std::optional<std::string> CheckRestarts::look(const AllocSight& sight, coverage::Coverage& coverage) {
  for (const core::model::Task& task : sight.group.tasks) {
    if (!sight.runs(task.name)) {
      runs_.erase(task.name);
      continue;
    }
    Run& run = runs_[task.name];
    const std::uint64_t incarnation = sight.process(task.name)->incarnation;
    if (run.known_at == io_sim::TrueTime::never() || run.incarnation != incarnation) run = {incarnation, sight.at};
    const core::model::TaskEvent* const order = sight.restart_order(task.name);
    if (order == nullptr) run.ordered_at = io_sim::TrueTime::never();
    if (order == nullptr || run.ordered_at != io_sim::TrueTime::never()) continue;
    run.ordered_at = sight.at;
    const core::model::EventCause cause = core::model::event_cause(order->restart_reason);
    if (cause.reason != core::model::EventReason::check_failed || order->time != sight.wall.unix_ns) continue;
    if (const auto objection = objection_to(sight, task, cause.subject))
      return fmt::format("{} of {} is being restarted ({}), but {}", task.name, sight.alloc.name, order->restart_reason,
                         *objection);
    coverage.reached("a task was started again because of its checks");
  }
  if (sight.alloc.terminal()) return std::nullopt;
  for (const JobCheck& one : checks_in(sight.group))
    if (auto wrong = overdue(sight, one)) return wrong;
  return std::nullopt;
}

std::optional<std::string> CheckRestarts::overdue(const AllocSight& sight, const JobCheck& one) const {
  const auto truth = has_restart_rule(one) ? truth_of(sight, one) : std::nullopt;
  const std::vector<std::string> subjects = subjects_of(sight.group, one);
  if (!truth || truth->passes || subjects.empty()) return std::nullopt;
  io_sim::TrueTime since = std::max(truth->since, one.calm(sight));
  for (const core::model::Task& task : sight.group.tasks) {
    const bool is_subject = std::ranges::find(subjects, task.name) != subjects.end();
    if (sight.is_ending(task.name) || (is_subject && !runs_.contains(task.name))) return std::nullopt;
    if (is_subject) since = std::max(since, runs_.at(task.name).known_at);
  }
  const core::model::CheckRestart& rule = *one.check.check_restart;
  const core::Duration patience =
      at_most(rule.grace + rule.limit * (one.check.interval + one.check.timeout)) + one.lag();
  if (sight.at - patience <= since) return std::nullopt;
  return fmt::format("{} of {} has failed its checks for {} s but is still running", subjects.front(), sight.alloc.name,
                     (sight.at - since).count() / 1'000'000'000);
}

std::optional<std::string> CheckRestarts::signalled(const AllocSight& sight, const std::string& task) const {
  const core::model::TaskEvent* const order = sight.restart_order(task);
  if (order == nullptr) return std::nullopt;
  using enum core::model::EventReason;
  const core::model::EventReason reason = core::model::event_reason(order->restart_reason);
  if (reason == network_lost) return std::nullopt;
  const std::string& last = sight.alloc.task_states.at(task).events.back().type;
  if (last != "Restart Signaled" && last != "Waiting for shutdown delay") return std::nullopt;
  const auto is_groups = [&](const JobCheck& one) { return one.owner.empty(); };
  const bool with_group = reason == user_restarts_running ||
                          (reason == check_failed && std::ranges::all_of(checks_in(sight.group), is_groups));
  const core::Duration delay = sight.group.find_task(task)->shutdown_delay +
                               (with_group ? sight.group.shutdown_delay.value_or(core::Duration{}) : core::Duration{});
  const auto run = runs_.find(task);
  const io_sim::TrueTime ordered_at = run == runs_.end() ? sight.at : std::min(run->second.ordered_at, sight.at);
  if (sight.at - ordered_at >= at_least(delay)) return std::nullopt;
  return fmt::format("{} of {} was signalled for a restart before its shutdown_delay elapsed", task, sight.alloc.name);
}

}  // namespace simulator::checkers
