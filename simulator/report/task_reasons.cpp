#include "simulator/report/task_reasons.hpp"

#include <algorithm>
#include <span>
#include <string_view>

namespace simulator::report {
namespace {

using core::model::TaskEvent;

constexpr std::string_view events_that_end_a_run[] = {
    "Restart Signaled", "Terminated",        "Driver Failure",          "Setup Failure",
    "Task hook failed", "Failed Validation", "Failed Artifact Download"};

std::string message_line(const TaskEvent& event) {
  std::string out = event.display_message.empty() ? event.type : event.display_message;
  std::ranges::replace(out, '\n', ' ');
  return out;
}

// Returns the message of the first failure event in the task's last run. Later events are only consequences: for
// example, a failed check leads to an exit code.
std::string cause_of_last_run(std::span<const TaskEvent> events) {
  std::string out;
  for (const TaskEvent& event : events) {
    if (event.type == "Started" || event.type == "Restarting")
      out.clear();
    else if (out.empty() && (event.fails_task || std::ranges::count(events_that_end_a_run, event.type) > 0))
      out = message_line(event);
  }
  return out;
}

}  // namespace

std::string restart_reason(const core::model::TaskState& task) {
  for (std::size_t i = task.events.size(); i-- > 0;)
    if (task.events[i].type == "Restarting") return cause_of_last_run(std::span(task.events).first(i));
  return "";
}

std::string failure_reason(const core::model::TaskState& task) { return cause_of_last_run(task.events); }

std::string unhealthy_reason(const core::model::Allocation& alloc) {
  for (const auto& [name, task] : alloc.task_states)
    for (const TaskEvent& event : task.events)
      if (event.type == "Alloc Unhealthy") return message_line(event);
  return "";
}

}  // namespace simulator::report
