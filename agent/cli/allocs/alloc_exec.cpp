// Implements `nomad alloc exec`, `job exec`, `action` and `job action`, which run commands inside a task.
#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "agent/cli/allocs/task_session.hpp"
#include "agent/cli/jobs/placement.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

struct TaskPlace {
  std::string alloc, task;
};

/// Returns the allocation ID and the task to use: the task named in `flags`, or else the allocation's only task.
/// Returns the exit code on error.
std::expected<TaskPlace, int> place_of(Call& call, const std::string& id, const TaskSessionFlags& flags) {
  const auto alloc = call.api().get("/v1/allocation/" + url_escaped(id));
  if (!alloc) return std::unexpected(call.fail("Error querying allocation: " + alloc.error().text));
  auto task = flags.task.empty() ? only_task(call, *alloc) : task_named(call, *alloc, flags.task);
  if (!task) return std::unexpected(task.error());
  return TaskPlace{id, std::move(*task)};
}

/// Returns the ID of the one-off job's allocation once it runs, or the exit code after an error.
std::expected<std::string, int> await_one_off(Call& call, const Json& made) {
  const auto fail = [&](const std::string& why) {
    return std::unexpected(call.fail("Error starting the allocation: " + why));
  };
  std::string shown;
  for (int polls = 0;; ++polls, call.io().sleep(200'000'000)) {
    // The evaluation is read first, so that the list has whatever it has placed.
    const auto eval = call.api().get("/v1/evaluation/" + url_escaped(text(made, "EvalID")));
    if (!eval) return fail(eval.error().text);
    const auto allocs = call.api().get("/v1/job/" + url_escaped(text(made, "JobID")) + "/allocations");
    if (!allocs) return fail(allocs.error().text);
    if (items(*allocs).empty()) {
      if (text(*eval, "Status") == "pending") continue;
      std::string why = "it was not placed";
      for (const std::string& group : format_failed_groups(at(*eval, "FailedTGAllocs"), false, "  "))
        why += "\n" + group;
      return fail(why);
    }
    const Json& alloc = items(*allocs).front();
    const std::string status = text(alloc, "ClientStatus");
    const auto events = items(at(alloc, {"TaskStates", text(made, "Task"), "Events"}));
    if (text(alloc, "DesiredStatus") != "run" || (status != "pending" && status != "running")) {
      std::string why = status == "failed" ? "it has failed" : "it was stopped, or did not start in time";
      for (const Json& event : events)
        why += fmt::format("\n  {}: {}", text(event, "Type"), text(event, "DisplayMessage"));
      return fail(why);
    }
    if (status == "running") return text(alloc, "ID");
    const std::string latest = events.empty() ? "" : text(events.back(), "DisplayMessage");
    // A start within two seconds prints nothing.
    if (polls >= 10 && std::exchange(shown, latest) != latest) call.warn("Waiting: " + latest);
  }
}

}  // namespace

int alloc_exec(Call& call) {
  TaskSessionFlags flags;
  bool job = false;
  call.flags.add("job", job, "Treat the argument as a job ID and use one of its allocations.");
  flags.add_to(call);
  if (!call.parse()) return call.exit();
  if (call.args.empty()) return call.usage(job ? "A job ID is required" : "An allocation ID is required");
  if (call.args.size() < 2) return call.usage("A command is required");
  if (const std::string mistake = flags.mistake(); !mistake.empty()) return call.fail(mistake);
  const auto id = job ? alloc_of_job(call, call.args[0], flags.group) : find_alloc(call, call.args[0]);
  if (!id) return id.error();
  const auto place = place_of(call, *id, flags);
  if (!place) return place.error();
  boost::json::array command;
  for (const std::string& word : std::span(call.args).subspan(1)) command.emplace_back(word);
  return talk_to_task(call, flags, "/v1/client/allocation/" + url_escaped(place->alloc) + "/exec",
                      {{"task", place->task}, {"command", serialize(command)}});
}

// The cluster cleans up, so this command may be killed at any time.
int job_exec(Call& call) {
  TaskSessionFlags flags;
  flags.add_to(call);
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1 && call.args[1] == "--") call.args.erase(call.args.begin() + 1);
  if (call.args.size() < 2) return call.usage("A job ID and a command are required");
  if (const std::string mistake = flags.mistake(); !mistake.empty()) return call.fail(mistake);
  const auto job = find_job(call, call.args[0]);
  if (!job) return job.error();
  const auto made =
      call.api().put("/v1/job/" + url_escaped(*job) + "/exec", {{"group", flags.group}, {"task", flags.task}});
  if (!made) return call.fail("Error creating the allocation: " + made.error().text);
  for (const Json& volume : items(*made, "OmittedVolumes"))
    call.warn(fmt::format("The volume {} is not mounted", quoted(text(volume))));
  const auto alloc = await_one_off(call, *made);
  if (!alloc) return alloc.error();
  const boost::json::array command(call.args.begin() + 1, call.args.end());
  return talk_to_task(call, flags, "/v1/client/allocation/" + url_escaped(*alloc) + "/exec",
                      {{"task", text(*made, "Task")}, {"command", serialize(command)}});
}

int job_action(Call& call) {
  TaskSessionFlags flags;
  std::string job, alloc;
  call.flags.add("job", job, "Job that defines the action.", "job");
  call.flags.add("alloc", alloc, "Allocation to run the action in. If omitted, -group and -task select one.",
                 "allocation");
  flags.add_to(call);
  if (!call.parse()) return call.exit();
  if (call.args.empty()) return call.usage("An action name is required");
  if (call.args.size() > 1) return call.usage("This command takes one argument: <action>");
  if (job.empty()) return call.usage("A job ID is required");
  if (const std::string mistake = flags.mistake(); !mistake.empty()) return call.usage(mistake);
  if (alloc.empty() && flags.group.empty()) return call.usage("A group name is required if no allocation is provided");
  if (alloc.empty() && flags.task.empty()) return call.usage("A task name is required if no allocation is provided");
  const auto id = alloc.empty() ? alloc_of_job(call, job, flags.group) : find_alloc(call, alloc);
  if (!id) return id.error();
  const auto place = place_of(call, *id, flags);
  if (!place) return place.error();
  return talk_to_task(call, flags, "/v1/job/" + url_escaped(job) + "/action",
                      {{"allocID", place->alloc}, {"task", place->task}, {"action", call.args[0]}});
}

}  // namespace agent::cli
