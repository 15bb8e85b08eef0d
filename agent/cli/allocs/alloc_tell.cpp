// Implements the `nomad alloc pause`, `alloc restart` and `alloc signal` commands.
#include <boost/json/object.hpp>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

/// Returns the ID of the allocation named by the first argument, or the exit code on error. If `task` is not empty, the
/// allocation must have that task.
std::expected<std::string, int> alloc_with_task(Call& call, const std::string& task) {
  auto id = find_alloc(call, call.args[0]);
  if (!id || task.empty()) return id;
  const auto alloc = call.api().get("/v1/allocation/" + url_escaped(*id));
  if (!alloc) return std::unexpected(call.fail("Error querying allocation: " + alloc.error().text));
  const auto named = task_named(call, *alloc, task);
  return named ? id : named;
}

}  // namespace

int alloc_pause(Call& call) {
  bool status = false, verbose = false;
  std::string task, state = "pause";
  call.flags.add("state", state, "State to set: pause, run or scheduled. Default pause.");
  call.flags.add("status", status, "Show the state instead of changing it.");
  call.flags.add("task", task, "Task to pause or resume.");
  call.flags.add("verbose", verbose, "Has no effect.");
  if (!call.parse()) return call.exit();
  if (call.args.empty() || call.args.size() > 2)
    return call.usage("This command takes up to two arguments: <allocation> [<task>]");
  if (state != "pause" && state != "run" && state != "scheduled")
    return call.fail(R"(Pause action must be one of "pause", "run", or "scheduled" but got )" + quoted(state));
  if (task.empty() && call.args.size() == 2) task = call.args[1];
  const auto id = alloc_with_task(call, task);
  if (!id) return id.error();
  const std::string path = "/v1/client/allocation/" + url_escaped(*id) + "/pause";
  if (status) {
    const auto answer = call.api().get(path, {{"task", task}});
    if (!answer) return call.fail("Error getting task pause state: " + answer.error().text);
    call.output("Pause state: " + quoted(text(*answer, "ScheduleState")));
    return 0;
  }
  const Json body = boost::json::object{{"Task", task}, {"ScheduleState", state}};
  const auto answer = call.api().put(path, {}, &body);
  return answer ? 0 : call.fail("Error setting pause state: " + answer.error().text);
}

int alloc_restart(Call& call) {
  bool all = false, verbose = false;
  std::string task;
  call.flags.add("all-tasks", all, "Also restart finished tasks, except poststop tasks.");
  call.flags.add("task", task, "Task to restart.");
  call.flags.add("verbose", verbose, "Has no effect.");
  if (!call.parse()) return call.exit();
  if (call.args.empty() || call.args.size() > 2)
    return call.usage("This command takes one or two arguments: <allocation> [<task>]");
  if (task.empty() && call.args.size() == 2) task = call.args[1];
  if (all && !task.empty()) return call.fail("The -all-tasks option is not allowed when restarting a specific task.");
  const auto id = alloc_with_task(call, task);
  if (!id) return id.error();
  const Json body = boost::json::object{{"TaskName", task}, {"AllTasks", all}};
  const auto answer = call.api().put("/v1/client/allocation/" + url_escaped(*id) + "/restart", {}, &body);
  if (answer) return 0;
  return call.fail(
      fmt::format("Failed to restart {}:\n\n{}", task.empty() ? "allocation" : "task", answer.error().text));
}

int alloc_signal(Call& call) {
  bool verbose = false;
  std::string task, signal = "SIGKILL";
  call.flags.add("s", signal, "Signal to send, such as SIGHUP. Default SIGKILL.");
  call.flags.add("task", task, "Task to signal.");
  call.flags.add("verbose", verbose, "Has no effect.");
  if (!call.parse()) return call.exit();
  if (call.args.empty() || call.args.size() > 2)
    return call.usage("This command takes up to two arguments: <allocation> [<task>]");
  if (task.empty() && call.args.size() == 2) task = call.args[1];
  const auto id = alloc_with_task(call, task);
  if (!id) return id.error();
  const Json body = boost::json::object{{"Task", task}, {"Signal", signal}};
  const auto answer = call.api().put("/v1/client/allocation/" + url_escaped(*id) + "/signal", {}, &body);
  return answer ? 0 : call.fail("Error signalling allocation: " + answer.error().text);
}

}  // namespace agent::cli
