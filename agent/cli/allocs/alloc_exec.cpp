// Implements `nomad alloc exec`, `nomad action` and `nomad job action`, which run commands inside a task.
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "agent/cli/allocs/task_session.hpp"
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
