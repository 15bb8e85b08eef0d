#include "simulator/rules/cluster/task_causes.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

namespace simulator::checkers {
namespace {

namespace model = core::model;

bool is_cause(const model::TaskEvent& event) {
  constexpr std::string_view types[] = {"Driver Failure",   "Setup Failure", "Failed Validation",
                                        "Task hook failed", "Template",      "Failed Artifact Download"};
  return std::ranges::count(types, event.type) > 0 || (event.type == "Killing" && event.fails_task);
}

// The newest cause since the task's last start, or how it ended if that has failed it.
const model::TaskEvent* cause_in(const model::TaskState& task) {
  for (auto event = task.events.rbegin(); event != task.events.rend() && event->type != "Started"; ++event)
    if (is_cause(*event) || (event->type == "Terminated" && (task.failed || event->exit_code != 0))) return &*event;
  return nullptr;
}

const model::TaskGroup* group_of_alloc(const model::Allocation& alloc) {
  return alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
}

bool has_started(const model::Allocation& alloc, const model::Task& task) {
  const auto state = alloc.task_states.find(task.name);
  return state != alloc.task_states.end() &&
         (state->second.started_at.is_set() ||
          std::ranges::count(state->second.events, "Started", &model::TaskEvent::type) > 0);
}

std::string last_event_of_waiting_task(const model::Allocation& alloc) {
  const model::TaskGroup* const group = group_of_alloc(alloc);
  for (const auto& [name, state] : alloc.task_states) {
    const model::Task* const task = group == nullptr ? nullptr : group->find_task(name);
    if (task != nullptr && task->lifecycle && task->lifecycle->hook == "prestart" && !task->lifecycle->sidecar &&
        state.state == model::TaskRunState::running)
      return fmt::format("task {} of {}: this prestart task has not ended", name, alloc.name);
  }
  for (const auto& [name, state] : alloc.task_states)
    if (state.state == model::TaskRunState::pending && !state.events.empty())
      return fmt::format("task {} of {}: {}", name, alloc.name, state.events.back().display_message);
  return "";
}

}  // namespace

bool has_started_main_tasks(const model::Allocation& alloc) {
  const model::TaskGroup* const group = group_of_alloc(alloc);
  return group != nullptr && std::ranges::all_of(group->tasks, [&](const model::Task& task) {
           return task.lifecycle || has_started(alloc, task);
         });
}

std::string task_trouble(const model::Allocation& alloc) {
  for (const bool wants_failed : {true, false})
    for (const auto& [name, task] : alloc.task_states) {
      const bool fits = wants_failed ? task.failed : task.state == model::TaskRunState::pending;
      if (const model::TaskEvent* const cause = fits ? cause_in(task) : nullptr)
        return fmt::format("task {} of {}: {}", name, alloc.name, cause->display_message);
    }
  return "";
}

core::state::Ref<model::Allocation> troubled_alloc(const core::state::State& state, const model::Job& job,
                                                   const std::string& group) {
  core::state::Ref<model::Allocation> newest;
  state.allocs_of_job(job.namespace_, job.id, [&](const core::state::Ref<model::Allocation>& alloc) {
    const bool has_failed = alloc->client_status == model::ClientStatus::failed && alloc->next_allocation.empty();
    const bool waits =
        !alloc->terminal() && (alloc->client_status == model::ClientStatus::pending || !has_started_main_tasks(*alloc));
    if (alloc->task_group == group && (has_failed || waits) && (!newest || alloc->create_index > newest->create_index))
      newest = alloc;
    return true;
  });
  return newest;
}

std::string group_trouble(const core::state::State& state, const model::Job& job, const std::string& group) {
  const auto newest = troubled_alloc(state, job, group);
  if (!newest) return "";
  const std::string trouble = task_trouble(*newest);
  return trouble.empty() ? last_event_of_waiting_task(*newest) : trouble;
}

}  // namespace simulator::checkers
