#include "core/api/overview/causes.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace core::api {
namespace {

constexpr std::size_t max_placement_reasons = 4;

std::string filter_reason(const model::TaskGroup& group, const std::string& constraint) {
  if (constraint == "missing drivers") {
    std::set<std::string_view> drivers;
    for (const model::Task& task : group.tasks) drivers.insert(task.driver);
    return fmt::format("a driver ({}) is missing or unhealthy", fmt::join(drivers, ", "));
  }
  if (constraint.starts_with("missing ")) return fmt::format("the scheduler found no {}", constraint.substr(8));
  return fmt::format("the constraint \"{}\" is not met", constraint);
}

std::string exhaustion_reason(const model::TaskGroup& group, const std::string& dimension) {
  std::int64_t cpu = 0;
  std::int64_t memory = 0;
  for (const model::Task& task : group.tasks) {
    if (!task.resources) continue;
    cpu += task.resources->cpu;
    memory += task.resources->memory_mb;
  }
  if (dimension == "memory") return fmt::format("there is not enough free memory ({} MiB needed)", memory);
  if (dimension == "cpu") return fmt::format("there is not enough free CPU ({} MHz needed)", cpu);
  if (dimension == "disk") return "there is not enough free disk space";
  if (dimension == "cores") return "there are not enough free cores";
  return fmt::format("a resource is exhausted ({})", dimension);
}

bool is_start_failure(const model::TaskEvent& event) {
  return event.type == "Driver Failure" || event.type == "Setup Failure" || event.type == "Failed Validation" ||
         event.type == "Failed Artifact Download" || event.type == "Task hook failed" ||
         (event.type == "Killing" && event.fails_task);
}

std::string exit_text(const model::TaskEvent& exit) {
  const auto oom = exit.details.find("oom_killed");
  if (oom != exit.details.end() && oom->second == "true") return "ran out of memory";
  if (exit.signal != 0) return fmt::format("was terminated by signal {}", exit.signal);
  return fmt::format("exited with code {}", exit.exit_code);
}

/// Returns the cause of a task exit. Returns nullopt if the task ended without failing, or if an operator, a template
/// or the scheduler requested the exit.
std::optional<TaskCause> exit_cause(const std::string& task, const model::TaskState& state, std::size_t exit_at) {
  const model::TaskEvent& exit = state.events[exit_at];
  std::string what = exit_text(exit);
  for (const model::TaskEvent& event : state.events | std::views::take(exit_at) | std::views::reverse) {
    if (event.type == "Started") break;
    if (event.type == "Killing" && event.fails_task)
      return TaskCause{"task-failed", "Task failed", task,
                       fmt::format("Task \"{}\" was stopped: {}", task, event.display_message), exit.time};
    if (event.type != "Restart Signaled") continue;
    if (!event.restart_reason.starts_with("healthcheck")) return std::nullopt;
    what = fmt::format("was stopped by a failing check ({})", event.restart_reason);
  }
  if (state.state == model::TaskRunState::dead && !state.failed) return std::nullopt;
  if (state.restarts == 0)
    return TaskCause{"task-failed", "Task failed", task, fmt::format("Task \"{}\" {}.", task, what), exit.time};
  return TaskCause{"crash-loop", "Crash loop", task,
                   fmt::format("Task \"{}\" {} and was restarted {}.", task, what,
                               counted(static_cast<std::int64_t>(state.restarts), "time")),
                   exit.time};
}

/// Describes the data that a template is waiting for. `missing` is the template engine's list of dependencies, such as
/// "nomad.var.block(PATH@NAMESPACE.REGION), kv.block(KEY)".
std::string template_need(const std::string& missing) {
  constexpr std::string_view variable = "nomad.var.block(";
  if (!missing.starts_with(variable) || missing.contains(", "))
    return "a template needs data that does not exist: " + missing;
  return fmt::format("a template needs the variable \"{}\", which does not exist.",
                     missing.substr(variable.size(), missing.find_first_of("@)") - variable.size()));
}

std::optional<TaskCause> cause_in_events(const std::string& task, const model::TaskState& state) {
  bool has_started = false;
  for (std::size_t at = state.events.size(); at-- > 0;) {
    const model::TaskEvent& event = state.events[at];
    if (event.type == "Terminated") return exit_cause(task, state, at);
    has_started = has_started || event.type == "Started";
    if (has_started) continue;
    if (is_start_failure(event))
      return TaskCause{"start-failure", "Cannot start", task,
                       fmt::format("Task \"{}\" cannot start: {}", task, event.display_message), event.time};
    constexpr std::string_view missing = "Missing: ";
    if (event.type == "Template" && event.display_message.starts_with(missing))
      return TaskCause{"template-blocked", "Template is waiting", task,
                       fmt::format("Task \"{}\" cannot start: {}", task,
                                   template_need(event.display_message.substr(missing.size()))),
                       event.time};
  }
  return std::nullopt;
}

}  // namespace

std::string counted(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string placement_cause(const model::Job& job, const model::TaskGroup& group, const model::AllocMetric& metric) {
  std::vector<std::string> reasons;
  for (const auto& [dimension, nodes] : metric.dimension_exhausted)
    reasons.push_back(fmt::format("{} on {}", exhaustion_reason(group, dimension), counted(nodes, "node")));
  for (const auto& [constraint, nodes] : metric.constraint_filtered)
    reasons.push_back(fmt::format("{} on {}", filter_reason(group, constraint), counted(nodes, "node")));
  if (reasons.empty() && metric.nodes_evaluated == 0)
    return fmt::format("no node is ready and eligible in node pool \"{}\" and datacenters \"{}\"", job.node_pool,
                       fmt::join(job.datacenters, ", "));
  if (reasons.empty()) return fmt::format("no suitable node was found ({} evaluated)", metric.nodes_evaluated);
  reasons.resize(std::min(reasons.size(), max_placement_reasons));
  return fmt::format("{}", fmt::join(reasons, "; "));
}

std::optional<TaskCause> task_cause(const model::Allocation& alloc, WallTime now) {
  for (const auto& [task, state] : alloc.task_states) {
    const bool runs = state.state == model::TaskRunState::running;
    // A single restart is not a crash loop.
    if (runs && (state.restarts < 2 || state.started_at + recovery_time < now)) continue;
    if (state.state == model::TaskRunState::dead && !state.failed) continue;
    if (auto cause = cause_in_events(task, state)) return cause;
    if (state.failed && !state.events.empty())
      return TaskCause{"task-failed", "Task failed", task,
                       fmt::format("Task \"{}\" failed: {}", task, state.events.back().display_message),
                       state.events.back().time};
  }
  return std::nullopt;
}

}  // namespace core::api
