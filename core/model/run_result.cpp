#include "core/model/run_result.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "core/base/utf8.hpp"
#include "core/describe/text.hpp"
#include "core/model/stop_reason.hpp"

namespace core::model {
namespace {

constexpr std::size_t max_cause_bytes = 256;
constexpr const char* job_was_stopped = "The job was stopped";

// Unpacks a copy, so that the stored events stay packed.
std::vector<TaskEvent> events_of(const TaskState& task) {
  return std::move(CompactList<TaskEvent>(task.events).write());
}

// Clients also report `complete` for tasks that they killed. Sidecars and a leader's siblings are always killed.
bool was_cut_short(const Allocation& alloc, const TaskGroup& group) {
  const bool has_leader = std::ranges::any_of(group.tasks, &Task::leader);
  return std::ranges::any_of(group.tasks, [&](const Task& task) {
    if (has_leader ? !task.leader : task.lifecycle.has_value()) return false;
    const auto state = alloc.task_states.find(task.name);
    if (state == alloc.task_states.end()) return alloc.server_terminal();
    return (alloc.server_terminal() && !state->second.started_at.is_set()) ||
           std::ranges::count(events_of(state->second), "Killing", &TaskEvent::type) > 0;
  });
}

std::string failure_cause(const Allocation& alloc) {
  if (alloc.client_status != ClientStatus::failed && alloc.desired_transition.cut_off)
    return fmt::format("The drain of node \"{}\" stopped the run before it finished", alloc.node_name);
  if (alloc.client_status != ClientStatus::failed) return fmt::format("Node \"{}\" was lost", alloc.node_name);
  for (const auto& [name, task] : alloc.task_states) {
    if (!task.failed) continue;
    const std::vector<TaskEvent> events = events_of(task);
    auto event = std::ranges::find_if(events, &TaskEvent::fails_task);
    if (event == events.end()) return fmt::format("Task \"{}\" failed", name);
    if (event->type == "Not Restarting" && event != events.begin()) --event;
    return fmt::format("Task \"{}\" failed: {}", name, event->display_message);
  }
  return "An allocation failed: " + alloc.client_description;
}

struct Attempt {
  const Allocation* alloc = nullptr;
  RunResult result = RunResult::succeeded;
};

std::string cause_of(const Attempt& attempt, const Job& job) {
  const Allocation& alloc = *attempt.alloc;
  if (attempt.result == RunResult::succeeded) return "";
  if (attempt.result == RunResult::failed) return failure_cause(alloc);
  if (attempt.result == RunResult::timed_out)
    return fmt::format(
        "Group \"{}\" exceeded its max_run_duration of {}", alloc.task_group,
        describe::duration_text(alloc.job->find_group(alloc.task_group)->max_run_duration.value_or(Duration{})));
  if (stop_reason(alloc) == StopReason::drained) return fmt::format("Node \"{}\" was drained", alloc.node_name);
  return job.stop ? job_was_stopped : "An allocation was stopped before it finished";
}

int severity(RunResult result) {
  if (result == RunResult::failed) return 3;
  if (result == RunResult::timed_out) return 2;
  return result == RunResult::cancelled ? 1 : 0;
}

// A stop is a version of its own.
bool is_of_run(const Allocation& alloc, const Job& job) {
  return alloc.job != nullptr && alloc.job->create_index == job.create_index &&
         alloc.job->version + (job.stop ? job.version - job.previous_version() : 0) >= job.version;
}

// Returns the attempt that counts for each instance, by its name and, in a sysbatch job, its node.
auto deciding_attempts(const Job& job, std::span<const Allocation* const> allocs) {
  std::map<std::pair<std::string_view, std::string_view>, Attempt> out;
  const auto rank = [](const Attempt& one) {
    return std::tuple(one.result == RunResult::succeeded, one.alloc->create_index, std::string_view(one.alloc->id));
  };
  for (const Allocation* alloc : allocs) {
    if (!is_of_run(*alloc, job)) continue;
    const Attempt attempt{alloc, attempt_result(*alloc)};
    Attempt& known = out[{alloc->name, job.is_per_node() ? std::string_view(alloc->node_id) : ""}];
    if (known.alloc == nullptr || rank(attempt) > rank(known)) known = attempt;
  }
  return out;
}

}  // namespace

// Reports below level 5 and imports from Nomad lack the flag. For them the description is a stored format.
bool has_timed_out(const Allocation& alloc) {
  return std::ranges::any_of(alloc.task_states, [](const auto& task) { return task.second.timed_out; }) ||
         alloc.client_description == timeout_description;
}

RunResult attempt_result(const Allocation& alloc) {
  if (alloc.client_status != ClientStatus::complete) return RunResult::failed;
  const TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return RunResult::cancelled;
  if (has_timed_out(alloc)) return RunResult::timed_out;
  if (!was_cut_short(alloc, *group)) return RunResult::succeeded;
  return alloc.desired_transition.cut_off ? RunResult::failed : RunResult::cancelled;
}

std::optional<JobRun> finished_run(const Job& job, std::span<const Allocation* const> allocs) {
  if (job.status != JobStatus::dead || !job.runs_to_completion() || job.is_periodic() || job.is_parameterized())
    return std::nullopt;
  JobRun run{.job_id = job.id, .launch_time = job.submit_time, .launch_index = job.create_index};
  for (const Allocation* alloc : allocs) {
    if (!is_of_run(*alloc, job)) continue;
    if (!alloc->client_terminal() && alloc->client_status != ClientStatus::unknown) return std::nullopt;
    run.launch_time = std::min(run.launch_time, alloc->job->submit_time);
    run.end_time = std::max(run.end_time, alloc->modify_time);
  }
  const auto attempts = deciding_attempts(job, allocs);
  for (const auto& [instance, attempt] : attempts) {
    if (!run.alloc_id.empty() && severity(attempt.result) <= severity(run.result)) continue;
    run.result = attempt.result;
    run.alloc_id = attempt.alloc->id;
    run.cause = base::valid_utf8(cause_of(attempt, job).substr(0, max_cause_bytes));
  }
  std::int64_t wanted = 0;
  for (const TaskGroup& group : job.task_groups) wanted += group.count.value_or(0);
  if (job.is_per_node()) wanted = std::min<std::int64_t>(wanted, 1);
  if (run.result == RunResult::succeeded && std::ssize(attempts) < wanted) {
    run.result = job.stop ? RunResult::cancelled : RunResult::failed;
    run.cause = job.stop ? job_was_stopped : "An allocation was never placed";
    run.alloc_id.clear();
  }
  if (run.alloc_id.empty()) run.end_time = std::max(run.end_time, job.submit_time);
  return run;
}

}  // namespace core::model
