#include "core/client/task/task_event.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/task/restart_policy.hpp"
#include "core/describe/text.hpp"
#include "core/model/event_reason.hpp"
#include "core/model/task_findings.hpp"

namespace core::client::task_event {
namespace {

model::TaskEvent make(std::string type, std::string display_message) {
  model::TaskEvent event;
  event.type = std::move(type);
  event.display_message = std::move(display_message);
  return event;
}

void set_fails_task(model::TaskEvent& event) {
  event.fails_task = true;
  event.details["fails_task"] = "true";
}

}  // namespace

model::TaskEvent received() { return make("Received", "Task received by client"); }

model::TaskEvent building_task_dir() {
  auto event = make("Task Setup", "Building Task Directory");
  event.message = event.display_message;
  event.details["message"] = event.display_message;
  return event;
}

model::TaskEvent setup_failure(std::string reason, bool fails_task) {
  auto event = make("Setup Failure", reason);
  event.details["setup_error"] = reason;
  event.setup_error = std::move(reason);
  if (fails_task) set_fails_task(event);
  return event;
}

model::TaskEvent failed_validation(std::string error) {
  auto event = make("Failed Validation", error);
  event.details["validation_error"] = error;
  event.validation_error = std::move(error);
  return event;
}

model::TaskEvent driver_failure(std::string error) {
  auto event = make("Driver Failure", error.empty() ? "Failed to start task" : error);
  event.details["driver_error"] = error;
  event.driver_error = std::move(error);
  return event;
}

model::TaskEvent driver_message(std::string message, std::map<std::string, std::string> details) {
  auto event = make("Driver", message);
  event.details = std::move(details);
  event.details["driver_message"] = message;
  event.driver_message = std::move(message);
  return event;
}

model::TaskEvent downloading_artifacts() { return make("Downloading Artifacts", "Client is downloading artifacts"); }

model::TaskEvent failed_artifact(std::string error) {
  auto event = make("Failed Artifact Download", error);
  event.details["download_error"] = error;
  event.download_error = std::move(error);
  return event;
}

model::TaskEvent hook_message(std::string message) { return make("Task hook message", std::move(message)); }
model::TaskEvent hook_failed(std::string message) { return make("Task hook failed", std::move(message)); }
model::TaskEvent of_source(std::string source, std::string message) {
  return make(std::move(source), std::move(message));
}

model::TaskEvent unhealthy(std::string reason) {
  auto event = make("Alloc Unhealthy", reason);
  event.details["message"] = reason;
  event.message = std::move(reason);
  return event;
}

model::TaskEvent restart_signaled(std::string reason) {
  auto event = make("Restart Signaled", reason);
  event.details["restart_reason"] = reason;
  event.restart_reason = std::move(reason);
  return event;
}

model::TaskEvent signaling(const std::string& signal, std::string reason) {
  auto event = make("Signaling", model::signal_sent.with(reason.empty() ? signal : signal + ": " + reason));
  event.details = {{"task_signal", signal}, {"task_signal_reason", reason}};
  event.task_signal = signal;
  event.task_signal_reason = std::move(reason);
  return event;
}

model::TaskEvent killing_failed(std::string reason) {
  auto event = make("Killing", std::move(reason));
  set_fails_task(event);
  return event;
}

model::TaskEvent started() { return make("Started", "Task started by client"); }

model::TaskEvent terminated(const Exit& exit) {
  std::string text = fmt::format("Exit Code: {}", exit.exit_code);
  if (exit.signal != 0) text += fmt::format(", Signal: {}", exit.signal);
  if (!exit.message.empty()) text += fmt::format(", Exit Message: \"{}\"", exit.message);
  auto event = make("Terminated", std::move(text));
  event.exit_code = exit.exit_code;
  event.signal = exit.signal;
  event.message = exit.message;
  event.details["exit_code"] = std::to_string(exit.exit_code);
  event.details["signal"] = std::to_string(exit.signal);
  event.details["oom_killed"] = exit.oom_killed ? "true" : "false";
  if (!exit.message.empty()) event.details["exit_message"] = exit.message;
  if (exit.interrupted) event.details[model::event_detail::interrupted] = "true";
  return event;
}

model::TaskEvent restarting(Duration delay, std::string reason) {
  std::string text = "Task restarting in " + describe::duration_text(delay);
  if (!reason.empty() && reason != within_policy) text = reason + " - " + text;
  auto event = make("Restarting", std::move(text));
  event.start_delay = delay.count();
  event.details["start_delay"] = std::to_string(delay.count());
  event.details["restart_reason"] = reason;
  event.restart_reason = std::move(reason);
  return event;
}

model::TaskEvent not_restarting(std::string reason) {
  auto event = make("Not Restarting", reason.empty() ? "Task exceeded restart policy" : reason);
  event.details["restart_reason"] = reason;
  event.restart_reason = std::move(reason);
  set_fails_task(event);
  return event;
}

model::TaskEvent killing(Duration kill_timeout) {
  const std::string timeout = describe::duration_text(kill_timeout);
  auto event = make("Killing", kill_timeout == Duration{}
                                   ? "Sent interrupt"
                                   : fmt::format("Sent interrupt. Waiting {} before force killing", timeout));
  event.kill_timeout = kill_timeout;
  event.details["kill_timeout"] = timeout;
  return event;
}

model::TaskEvent killed() { return make("Killed", "Task successfully killed"); }

model::TaskEvent waiting_for_shutdown_delay(Duration delay) {
  return make("Waiting for shutdown delay",
              fmt::format("Waiting for shutdown_delay of {} before killing the task.", describe::duration_text(delay)));
}

model::TaskEvent skipping_shutdown_delay(Duration delay) {
  return make("Skipping shutdown delay",
              fmt::format("Skipping shutdown_delay of {} before killing the task.", describe::duration_text(delay)));
}

model::TaskEvent sibling_failed(const std::string& sibling) {
  auto event = make("Sibling Task Failed", fmt::format("Task's sibling \"{}\" failed", sibling));
  event.failed_sibling = sibling;
  event.details["failed_sibling"] = sibling;
  return event;
}

model::TaskEvent leader_dead() { return make("Leader Task Dead", "Leader Task in Group dead"); }
model::TaskEvent main_tasks_dead() { return make("Main Tasks Dead", "Main tasks in the group died"); }

model::TaskEvent restore_failed() {
  return make("Failed Restoring Task", "failed to restore task; will not run until server is contacted");
}

bool is_known_finding(const model::TaskState& state, const model::TaskEvent& event) {
  const std::string key(model::finding_key(event));
  if (key.empty() || key == model::event_detail::engine_unreachable) return false;  // each outage is told
  const auto open = model::open_findings(state);
  const auto known = open.find(key);
  return known == open.end() ? event.details.at(key).empty() : known->second.details == event.details;
}

void append(model::TaskState& state, model::TaskEvent event) {
  state.events.push_back(std::move(event));
  auto& events = state.events.write();
  for (auto one = events.begin(); events.size() > kept && one != events.end();) {
    const std::string key(model::finding_key(*one));
    const bool is_open =
        !key.empty() && !one->details.at(key).empty() &&
        std::none_of(one + 1, events.end(), [&](const auto& later) { return later.details.contains(key); });
    one = is_open ? one + 1 : events.erase(one);
  }
}

}  // namespace core::client::task_event
