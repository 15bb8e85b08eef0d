// Finds the cause of a task's failure in its events.
#include <algorithm>
#include <optional>
#include <ranges>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/api/allocs/task_events.hpp"
#include "core/api/overview/causes.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/event_details.hpp"

namespace core::api {
namespace {

/// A task of an allocation.
struct TaskView {
  const model::Allocation* alloc;
  const std::string* name;
  const model::TaskState* state;
  const model::Task* spec;  // null if the allocation has no job
  mutable std::optional<std::vector<model::TaskEvent>> unpacked{};

  const std::vector<model::TaskEvent>& events() const {
    if (!unpacked) unpacked = events_of(*state);
    return *unpacked;
  }
  bool has_hook(std::string_view hook) const {
    return spec != nullptr && spec->lifecycle && spec->lifecycle->hook == hook;
  }
  int stage() const { return has_hook("prestart") ? 0 : has_hook("poststart") ? 2 : has_hook("poststop") ? 3 : 1; }
  bool is_main() const { return stage() == 1; }
  bool is_sidecar() const { return !is_main() && spec->lifecycle->sidecar; }
  /// Whether exit code 0 is a success.
  bool may_finish() const {
    if (!is_main()) return !is_sidecar();
    return spec != nullptr && alloc->job->runs_to_completion();
  }
};

std::vector<TaskView> tasks_in_start_order(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  std::vector<TaskView> out;
  for (const auto& [name, state] : alloc.task_states)
    out.push_back({&alloc, &name, &state, group != nullptr ? group->find_task(name) : nullptr});
  std::ranges::stable_sort(out, {}, &TaskView::stage);
  return out;
}

std::string detail_of(const model::TaskEvent& event, const char* key) {
  const auto found = event.details.find(key);
  return found != event.details.end() ? found->second : "";
}

std::string task_subject(const model::Task* spec, std::string_view name) {
  const bool is_prestart = spec != nullptr && spec->lifecycle && spec->lifecycle->hook == "prestart";
  return fmt::format("{} \"{}\"", is_prestart ? "Prestart task" : "Task", name);
}
std::string task_subject(const TaskView& task) { return task_subject(task.spec, *task.name); }

/// What ended a run of a task.
struct Ending {
  bool is_failure = false;
  const model::TaskEvent* trigger = nullptr;  // the event that made the client stop the task
};

Ending ending_at(const TaskView& task, std::size_t exit_at) {
  const std::span<const model::TaskEvent> events = task.events();
  for (const model::TaskEvent& event : events.first(exit_at) | std::views::reverse) {
    if (event.type == "Started") break;
    if (event.type == "Killing" && event.fails_task) return {true, &event};
    if (event.type != "Restart Signaled") continue;
    // Older clients do not name the check. Their restart counts as a failure if the restart policy decided on it.
    const model::TaskEvent& next = events[std::min(exit_at + 1, events.size() - 1)];
    return {event.details.contains(model::event_detail::failed_check) || next.start_delay > 0 ||
                next.type == "Not Restarting",
            &event};
  }
  if (exit_at > 0 && events[exit_at - 1].type == "Killing") return {};
  const model::TaskEvent& exit = events[exit_at];
  return {exit.exit_code != 0 || exit.signal != 0 || !task.may_finish()};
}

/// Completes the sentence "Task X ...".
std::string describe_exit(const model::TaskEvent& exit, const model::TaskEvent* restart, CauseFacts& facts) {
  if (restart != nullptr) {
    facts.reason = "check";
    facts.advice = "If the task only needs more time to start, raise grace in its check_restart block.";
    facts.check = detail_of(*restart, model::event_detail::failed_check);
    if (facts.check.empty()) return fmt::format("was stopped by a failing check ({})", restart->restart_reason);
    return fmt::format("was stopped by the failing check \"{}\"", facts.check);
  }
  if (exit.details.contains(model::event_detail::interrupted)) {
    facts.reason = "interrupted";
    return "was stopped by a shutdown of its machine or container engine";
  }
  facts.exit_code = exit.exit_code;
  if (detail_of(exit, "oom_killed") == "true") {
    facts.reason = "out-of-memory";
    facts.advice = "Raise the task's memory or memory_max.";
    return "ran out of memory";
  }
  facts.reason = exit.signal != 0 ? "signal" : "exit";
  if (exit.signal != 0) return fmt::format("was terminated by signal {}", exit.signal);
  return fmt::format("exited with code {}", exit.exit_code);
}

std::optional<TaskCause> exit_cause(const TaskView& task, std::size_t exit_at) {
  const Ending ending = ending_at(task, exit_at);
  if (!ending.is_failure) return std::nullopt;
  const model::TaskEvent& exit = task.events()[exit_at];
  if (ending.trigger != nullptr && ending.trigger->fails_task)
    return cause_of("task-failed", *task.name,
                    fmt::format("{} was stopped: {}", task_subject(task), ending.trigger->display_message), exit.time,
                    {.reason = "killed"});
  CauseFacts facts;
  const std::string what = describe_exit(exit, ending.trigger, facts);
  const auto restarts = static_cast<std::int64_t>(task.state->restarts);
  constexpr model::ProblemKind kinds[2][2] = {{"task-failed", "task-failed/memory"},
                                              {"crash-loop", "crash-loop/memory"}};
  TaskCause out = cause_of(kinds[restarts > 0][facts.reason == "out-of-memory"], *task.name,
                           fmt::format("{} {}{}.", task_subject(task), what,
                                       restarts > 0 ? " and was restarted " + counted(restarts, "time") : ""),
                           exit.time, facts);
  if (out.facts.reason == "out-of-memory") {
    const auto& granted = task.alloc->allocated_resources.tasks;
    if (const auto own = granted.find(*task.name); own != granted.end() && own->second.memory.memory_max_mb >= 0)
      out.text += fmt::format(" Its limit is {} MiB.",
                              std::max(own->second.memory.memory_mb, own->second.memory.memory_max_mb));
  } else if (out.facts.reason == "exit" && exit.exit_code == 0) {
    out.facts.advice =
        "This task must keep running, so any exit is a failure. If the program goes into the background, "
        "make it stay in the foreground. If it is meant to finish, run it in a batch job or as a prestart task.";
  }
  return out;
}

std::string_view start_failure_reason(const model::TaskEvent& event) {
  if (event.type == "Driver Failure") return "driver";
  if (event.type == "Failed Artifact Download") return "artifact";
  if (event.type == "Failed Validation") return "validation";
  const bool is_setup = event.type == "Setup Failure" || event.type == "Task hook failed" ||
                        (event.type == "Killing" && event.fails_task);
  return is_setup ? "setup" : "";
}

TaskCause start_failure(const TaskView& task, const model::TaskEvent& event) {
  TaskCause out = cause_of("start-failure", *task.name,
                           fmt::format("{} cannot start: {}", task_subject(task), event.display_message), event.time);
  CauseFacts& facts = out.facts;
  facts.reason = start_failure_reason(event);
  if (facts.reason == "driver" && task.spec != nullptr) {
    facts.driver = task.spec->driver;
    const auto* const config = task.spec->config.if_object();
    const auto* const image = config != nullptr ? config->if_contains("image") : nullptr;
    if (image != nullptr && image->is_string()) facts.image = image->get_string();
    const std::string command = describe::LooseJson(task.spec->config, "command").text();
    // Not our words: the error of the engine or the kernel, which quotes the file's name.
    if (command.contains(' ') && event.display_message.contains(command))
      facts.advice = "The whole command is taken as a file's name. Put the program in command, and the rest in args.";
  }
  // The same image can fail for different reasons, so the errors must be equal too.
  facts.shared_key =
      fmt::format("start\n{}\n{}\n{}\n{}", facts.reason, facts.driver, facts.image, event.display_message);
  facts.shared_text = facts.image.empty() ? "Tasks cannot start: " + event.display_message
                                          : fmt::format("Tasks with the image \"{}\" cannot start: {}", facts.image,
                                                        event.display_message);
  return out;
}

TaskCause template_wait(const TaskView& task, const model::TaskEvent& event) {
  TaskCause out = cause_of("template-blocked", *task.name, "", event.time);
  CauseFacts& facts = out.facts;
  facts.variable = detail_of(event, model::event_detail::missing_variable);
  const std::string missing = detail_of(event, model::event_detail::missing);
  std::string need =
      missing.empty() ? "a template is waiting: " + event.display_message : "a template is waiting for " + missing;
  facts.reason = facts.variable.empty() ? "data" : "variable";
  facts.variable_namespace = detail_of(event, model::event_detail::missing_variable_namespace);
  if (!facts.variable.empty()) {
    if (facts.variable_namespace.empty()) facts.variable_namespace = task.alloc->namespace_;
    need = variable_need(facts.variable) + '.';
  }
  out.text = fmt::format("{} cannot start: {}", task_subject(task), need);
  facts.shared_key = fmt::format("template\n{}\n{}\n{}", task.alloc->namespace_, facts.variable_namespace, need);
  facts.shared_text = "Tasks cannot start: " + need;
  return out;
}

/// Explains why the task's last run ended, or why its next run has not begun. With `past`, runs that ended on request
/// are skipped.
std::optional<TaskCause> cause_in_events(const TaskView& task, bool past) {
  const std::vector<model::TaskEvent>& events = task.events();
  bool has_started = false;
  bool has_rendered = false;  // a later step than the templates has begun
  for (std::size_t at = events.size(); at-- > 0;) {
    const model::TaskEvent& event = events[at];
    if (event.type == "Terminated")
      if (auto cause = exit_cause(task, at); cause || !past) return cause;
    has_started = has_started || event.type == "Started" || event.type == "Terminated";
    has_rendered = has_rendered || event.type == "Driver";
    if (has_started) continue;
    if (!start_failure_reason(event).empty()) return start_failure(task, event);
    if (event.type == "Template" && !has_rendered && task.state->state != model::TaskRunState::running)
      return template_wait(task, event);
  }
  return std::nullopt;
}

TaskCause with_waiting_task(TaskCause cause, const TaskView& task, std::span<const TaskView> all) {
  if (!task.has_hook("prestart")) return cause;
  const auto waiting = std::ranges::find_if(
      all, [](const TaskView& other) { return other.is_main() && !other.state->started_at.is_set(); });
  if (waiting == all.end()) return cause;
  cause.facts.waiting_task = *waiting->name;
  add_note(cause, fmt::format("Task \"{}\" cannot start before it.", *waiting->name));
  return cause;
}

bool was_stopped_for_sibling(const TaskView& task) {
  return std::ranges::any_of(task.events(), [](const auto& event) { return !event.failed_sibling.empty(); });
}

bool may_be_in_trouble(const TaskView& task, WallTime now) {
  const model::TaskState& state = *task.state;
  // A single restart is not a crash loop.
  if (state.state == model::TaskRunState::running)
    return state.restarts >= 2 && now <= state.started_at + recovery_time;
  return state.failed || (state.state == model::TaskRunState::pending && !task.has_hook("poststop"));
}

}  // namespace

std::string counted(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string variable_need(std::string_view path) { return fmt::format("a template needs the variable \"{}\"", path); }

std::string word_variable_wait(const model::Task* spec, std::string_view task, std::string_view finding,
                               CauseFacts& facts) {
  const std::string need = fmt::format("{}{}.", variable_need(facts.variable), finding);
  facts.shared_text = "Tasks cannot start: " + need;
  return fmt::format("{} cannot start: {}", task_subject(spec, task), need);
}

void add_note(TaskCause& cause, std::string_view sentence) {
  cause.text += fmt::format("{} {}", cause.text.ends_with('.') ? "" : ".", sentence);
  cause.facts.notes += fmt::format(" {}", sentence);
}

std::optional<TaskCause> task_cause(const model::Allocation& alloc, WallTime now) {
  const std::vector<TaskView> tasks = tasks_in_start_order(alloc);
  for (const TaskView& task : tasks) {
    if (!may_be_in_trouble(task, now) || was_stopped_for_sibling(task)) continue;
    if (auto cause = cause_in_events(task, false)) return with_waiting_task(std::move(*cause), task, tasks);
    for (const model::TaskEvent& event : task.events() | std::views::reverse)
      if (task.state->failed && event.fails_task)
        return cause_of("task-failed", *task.name,
                        fmt::format("{} failed: {}", task_subject(task), event.display_message), event.time);
  }
  return std::nullopt;
}

std::optional<TaskCause> past_task_cause(const model::Allocation& alloc) {
  const std::vector<TaskView> tasks = tasks_in_start_order(alloc);
  std::optional<TaskCause> last;
  for (const TaskView& task : tasks)
    if (auto cause = cause_in_events(task, true); cause && (!last || cause->time > last->time))
      last = with_waiting_task(std::move(*cause), task, tasks);
  return last;
}

std::vector<WallTime> failure_times(const model::Allocation& alloc) {
  std::vector<WallTime> out;
  if (std::ranges::none_of(alloc.task_states, [](const auto& task) { return task.second.restarts > 0; })) return out;
  for (const TaskView& task : tasks_in_start_order(alloc)) {
    // A task that has finished its work in the end cannot fail again.
    if (task.state->state == model::TaskRunState::dead) continue;
    for (std::size_t at = 0; at < task.events().size(); ++at)
      if (task.events()[at].type == "Terminated" && ending_at(task, at).is_failure)
        out.push_back(WallTime{task.events()[at].time});
  }
  return out;
}

std::optional<TaskCause> prestart_wait(const model::Allocation& alloc) {
  const std::vector<TaskView> tasks = tasks_in_start_order(alloc);
  const auto waiting = std::ranges::find_if(
      tasks, [](const TaskView& task) { return task.is_main() && task.state->state == model::TaskRunState::pending; });
  if (waiting == tasks.end()) return std::nullopt;
  for (const TaskView& task : tasks)
    if (task.has_hook("prestart") && !task.is_sidecar() && task.state->state == model::TaskRunState::running)
      return cause_of("prestart-waiting", *task.name,
                      fmt::format(R"(Task "{}" cannot start until the prestart task "{}" has finished.)",
                                  *waiting->name, *task.name),
                      task.state->started_at.unix_ns, {.waiting_task = *waiting->name});
  return std::nullopt;
}

}  // namespace core::api
