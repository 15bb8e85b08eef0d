#include "core/api/overview/client_findings.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/model/task_findings.hpp"

namespace core::api {
namespace {

namespace keys = model::event_detail;

// A closed port and a foreign image have no kinds of their own, because they only explain a failure.
std::optional<TaskCause> finding_cause(const std::string& task, const std::string& key, const model::TaskEvent& event) {
  const std::string& value = event.details.at(key);
  const auto cause = [&](model::ProblemKind kind, std::string_view text, std::string advice = "") {
    const auto listening = event.details.find(keys::listening);
    return cause_of(
        kind, task,
        fmt::format(fmt::runtime(text), task, value, listening != event.details.end() ? listening->second : ""),
        event.time, {.advice = std::move(advice)});
  };
  if (key == keys::missing_secret)
    return cause("secret-missing", R"({1} has no value, so task "{0}" got the reference as plain text.)");
  if (key == keys::missing_mount)
    return cause("mount-missing",
                 R"(The source "{1}" of a mount did not exist, so task "{0}" got an empty directory.)");
  if (key == keys::unhealthy_image)
    return cause("image-unhealthy", R"(The health check of the image "{1}" fails in task "{0}".)");
  if (key == keys::foreign_image)
    return cause("task-failed", R"(The image of task "{0}" was built for {1}, which is not its node's processor.)",
                 "Build the image for the node, as with `docker build --platform`.");
  if (key != keys::closed_port) return std::nullopt;
  if (event.details.contains(keys::loopback_only))
    return cause("check-failing", R"(Task "{0}" listens on {2}, which only its own container can reach.)",
                 "Make the program listen on 0.0.0.0.");
  if (!event.details.contains(keys::listening)) return cause("check-failing", R"(Task "{0}" listens on no TCP port.)");
  return cause("check-failing", R"(Task "{0}" listens on {2}, but not on port {1}.)",
               "Set `to` in the port block to the port on which the program listens.");
}

}  // namespace

std::optional<Problem> engine_problem(const Call& call, const model::Allocation& alloc) {
  for (const auto& [name, task] : alloc.task_states) {
    if (task.state == model::TaskRunState::dead) continue;
    const auto findings = model::open_findings(task);
    const auto found = findings.find(keys::engine_unreachable);
    if (found == findings.end()) continue;
    const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
    const model::Task* const spec = group != nullptr ? group->find_task(name) : nullptr;
    const auto node = call.state().node(alloc.node_id);
    if (spec == nullptr || node == nullptr) continue;
    const auto driver = node->drivers.find(spec->driver);
    if (driver != node->drivers.end() && driver->second.healthy) continue;
    const bool may_run = task.state == model::TaskRunState::running;
    const std::string outage =
        fmt::format(R"(The {} engine of node "{}" does not respond)", spec->driver, alloc.node_name);
    return alloc_problem(
        alloc, cause_of("engine-unreachable", name,
                        fmt::format(may_run ? fmt::runtime(R"({}, so it is unknown whether task "{}" still runs.)")
                                            : fmt::runtime(R"({}, so task "{}" cannot run there.)"),
                                    outage, name),
                        found->second.time,
                        {.reason = may_run ? "unknown" : "stopped",
                         .shared_key = fmt::format("engine\n{}\n{}", alloc.node_id, spec->driver),
                         .shared_text = outage + '.',
                         .driver = spec->driver}));
  }
  return std::nullopt;
}

std::optional<Problem> finding_warning(const model::Allocation& alloc) {
  for (const auto& [name, task] : alloc.task_states)
    for (const auto& [key, event] : model::open_findings(task)) {
      // Many jobs rely on the engine to create a directory for their data.
      if (task.state == model::TaskRunState::dead ||
          (key == keys::missing_mount && !event.details.contains(keys::stays_empty)))
        continue;
      if (auto cause = finding_cause(name, key, event); cause && key != keys::closed_port && key != keys::foreign_image)
        return alloc_problem(alloc, std::move(*cause));
    }
  return std::nullopt;
}

void add_findings(const Call& call, Problem& problem) {
  const std::string_view reason = problem.facts.reason;
  if (reason != "check" && reason != "exit" && reason != "signal" && reason != "driver" && reason != "artifact") return;
  const auto alloc = problem.alloc_id.empty() ? nullptr : call.state().alloc(problem.alloc_id);
  if (alloc == nullptr) return;
  for (const auto& [name, task] : alloc->task_states)
    for (const auto& [key, event] : model::open_findings(task)) {
      if ((!problem.task.empty() && name != problem.task) || (key == keys::closed_port && reason != "check")) continue;
      const auto cause = finding_cause(name, key, event);
      if (!cause) continue;
      problem.cause += (problem.cause.ends_with('.') ? " " : ". ") + cause->text;
      // A program that listens elsewhere does not need more time.
      const bool is_certain = key == keys::closed_port && !cause->facts.advice.empty();
      if (is_certain || problem.facts.advice.empty()) problem.facts.advice = cause->facts.advice;
      if (is_certain && problem.is("unhealthy")) problem.is_critical = true;
    }
}

}  // namespace core::api
