// Implements the `nomad alloc status`, `alloc stop` and `alloc logs` commands.
#include <algorithm>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/allocs/alloc_format.hpp"
#include "agent/cli/allocs/log_reader.hpp"
#include "agent/cli/allocs/tail.hpp"
#include "agent/cli/commands.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/go_data.hpp"

namespace agent::cli {
namespace {

int show_whole(Call& call, const std::string& id, AllocView view, bool verbose) {
  auto alloc =
      call.api().get("/v1/allocation/" + url_escaped(id), call.wants_format() ? Query{} : Query{{"health", "true"}});
  if (!alloc) return call.fail("Error querying allocation: " + alloc.error().text);
  if (call.wants_format()) return call.print_formatted(with_all_alloc_fields(std::move(*alloc)));
  Json stats;
  if (!view.brief && text(*alloc, "ClientStatus") == "running") {
    if (auto checks = call.api().get("/v1/client/allocation/" + url_escaped(id) + "/checks"))
      view.checks = std::move(*checks);
    auto answer = call.api().get("/v1/client/allocation/" + url_escaped(id) + "/stats");
    if (answer) {
      stats = std::move(*answer);
    } else if (answer.error().text.find("code: 501") == std::string::npos) {
      // An agent that does not collect resource usage returns 501, which is not reported as an error.
      call.error("Couldn't retrieve stats: " + answer.error().text);
    }
  }
  if (const auto followup = text(*alloc, "FollowupEvalID"); !followup.empty())
    if (auto eval = call.api().get("/v1/evaluation/" + url_escaped(followup))) view.followup = std::move(*eval);
  call.output(format_alloc(*alloc, stats, view, call.style(verbose)));
  return 0;
}

struct LogFlags {
  bool job = false, follow = false, tail = false, err = false, out = false, verbose = false;
  std::int64_t lines = -1, bytes = -1;
  std::string task, group;
};

/// Returns the task named `wanted`, or the allocation's only task if `wanted` is empty. If neither exists, prints the
/// task names and returns the exit code.
std::expected<std::string, int> choose_task(Call& call, const Json& alloc, const std::string& wanted) {
  if (wanted.empty()) return only_task(call, alloc);
  const auto tasks = task_names(alloc);
  if (std::ranges::find(tasks, wanted) != tasks.end()) return wanted;
  return std::unexpected(call.fail(
      fmt::format("Failed to validate task: Could not find task named: {}, found:\n{}", wanted, join(tasks, "\n"))));
}

/// A log stream to follow, and the prefix for its lines.
struct FollowedLog {
  std::string task;
  std::string type;
  std::string before;
};

/// Follows the streams until they end. Multiple streams are printed in whole lines so that they do not mix.
int follow_outputs(Call& call, const std::string& alloc, const std::vector<FollowedLog>& outputs, std::int64_t lines,
                   const Query& query) {
  std::mutex printing;
  int code = 0;
  const auto follow = [&](const FollowedLog& one) {
    Query its = query;
    its["task"] = one.task;
    its["type"] = one.type;
    bool first = true;  // true for the first chunk, which holds the existing log and may be cut to `lines` lines
    std::string unfinished;
    const auto print = [&](std::string_view text) {
      one.type == "stderr" && outputs.size() > 1 ? call.io().err(text) : call.io().out(text);
    };
    const auto take = [&](std::string_view bytes) {
      const std::string wanted =
          std::exchange(first, false) && lines >= 0 ? last_lines(bytes, lines) : std::string(bytes);
      const std::lock_guard lock(printing);
      if (outputs.size() == 1) return print(wanted), true;
      unfinished += wanted;
      for (auto end = unfinished.find('\n'); end != std::string::npos; end = unfinished.find('\n')) {
        print(one.before + unfinished.substr(0, end + 1));
        unfinished.erase(0, end + 1);
      }
      return true;
    };
    const auto done = its.contains("plain") ? call.api().stream("/v1/client/fs/logs/" + url_escaped(alloc), its, take)
                                            : read_log_frames(call.api(), alloc, its,
                                                              [&](const LogFrame& frame) { return take(frame.data); });
    const std::lock_guard lock(printing);
    if (!unfinished.empty()) print(one.before + unfinished + "\n");
    if (!done) code = call.fail("Error reading file: " + done.error().text);
  };
  std::vector<std::thread> others;
  for (std::size_t i = 1; i < outputs.size(); ++i) others.emplace_back(follow, std::cref(outputs[i]));
  follow(outputs.front());
  for (std::thread& other : others) other.join();
  return code;
}

/// Follows stdout and stderr of the tasks. With several tasks, each line is prefixed with the task name.
int follow_all(Call& call, const std::string& alloc, const std::vector<std::string>& tasks) {
  std::vector<FollowedLog> outputs;
  for (const std::string& task : tasks)
    for (const char* const type : {"stdout", "stderr"})
      outputs.push_back({task, type, tasks.size() == 1 ? "" : task + ": "});
  return follow_outputs(call, alloc, outputs, -1, {{"follow", "true"}, {"origin", "start"}, {"offset", "0"}});
}

int read_log(Call& call, const std::string& alloc, const std::string& task, const LogFlags& flags) {
  const bool by_lines = flags.bytes < 0 && (flags.tail || flags.lines >= 0);
  const auto lines = flags.lines >= 0 ? flags.lines : default_tail_lines;
  Query query{{"task", task},
              {"type", flags.err ? "stderr" : "stdout"},
              {"follow", flags.follow ? "true" : "false"},
              {"origin", "start"},
              {"offset", "0"}};
  if (!flags.follow) query["plain"] = "true";
  if (flags.bytes >= 0 || by_lines) {
    query["origin"] = "end";
    query["offset"] = std::to_string(by_lines ? lines * bytes_a_line : flags.bytes);
  }
  const auto path = "/v1/client/fs/logs/" + url_escaped(alloc);
  if (!flags.follow && by_lines) {
    auto bytes = call.api().bytes(path, query);
    if (!bytes) return call.fail("Error reading file: " + bytes.error().text);
    if (lines > 0) call.io().out(last_lines(*bytes, lines));
    return 0;
  }
  return follow_outputs(call, alloc, {{task, flags.err ? "stderr" : "stdout", ""}}, by_lines ? lines : -1, query);
}

}  // namespace

int show_alloc(Call& call, const std::string& id, bool verbose) {
  const auto found = find_alloc(call, id);
  return found ? show_whole(call, *found, {}, verbose) : found.error();
}

int alloc_status(Call& call) {
  AllocView view;
  bool verbose = false;
  call.flags.add("short", view.brief, "Show one line per task.");
  call.flags.add("stats", view.stats, "Show detailed resource usage.");
  call.flags.add("verbose", verbose, "Show full IDs and more detail.");
  call.formats();
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.args.empty() && call.wants_format()) {
    auto allocs = call.api().get("/v1/allocations");
    if (!allocs) return call.fail("Error querying allocations: " + allocs.error().text);
    return call.print_formatted(*allocs);
  }
  if (call.args.size() != 1) {
    return call.usage(
        "This command takes one of the following argument conditions:\n"
        " * A single <allocation>\n * No arguments, with output format specified");
  }
  const auto found = find_alloc(call, call.args[0]);
  if (found) call.set_ui_page({"View allocation details", "/allocations/" + *found});
  return found ? show_whole(call, *found, view, verbose) : found.error();
}

int alloc_stop(Call& call) {
  bool detach = false, no_shutdown_delay = false, verbose = false;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("no-shutdown-delay", no_shutdown_delay, "Do not wait for the shutdown delay of groups and tasks.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <allocation>");
  const auto id = find_alloc(call, call.args[0]);
  if (!id) return id.error();
  const auto alloc = call.api().get("/v1/allocation/" + url_escaped(*id));
  if (!alloc) return call.fail("Error querying allocation: " + alloc.error().text);
  Query query;
  if (no_shutdown_delay) query["no_shutdown_delay"] = "true";
  if (text(at(*alloc, {"Job", "Type"})) == "batch") query["reschedule"] = "true";
  auto answer = call.api().put("/v1/allocation/" + url_escaped(*id) + "/stop", query);
  if (!answer) return call.fail("Error stopping allocation: " + answer.error().text);
  const auto eval = text(*answer, "EvalID");
  if (!detach) return monitor_evaluation(call, eval, verbose);
  call.output(eval);
  return 0;
}

int alloc_logs(Call& call) {
  LogFlags flags;
  call.flags.add("job", flags.job, "Treat the argument as a job ID and use one of its allocations.");
  call.flags.add("group", flags.group, "With -job, use an allocation of this group.", "group");
  call.flags.add("f", flags.follow,
                 "Follow the log as it grows. Without other flags, follows stdout and stderr of the named task, or of "
                 "all tasks if no task is named.");
  call.flags.add("tail", flags.tail, "Show the end of the log only.");
  call.flags.add("stderr", flags.err, "Show the task's stderr log.");
  call.flags.add("stdout", flags.out, "Show the task's stdout log. This is the default.");
  call.flags.add("verbose", flags.verbose, "Has no effect.");
  call.flags.add("n", flags.lines, "Maximum number of lines from the end. Default 10 with -tail.");
  call.flags.add("c", flags.bytes, "Number of bytes to show from the end.");
  call.flags.add("task", flags.task, "Task to show logs for.");
  if (!call.parse()) return call.exit();
  if (call.args.empty()) {
    return call.usage(flags.job ? "A job ID is required" : "An allocation ID is required");
  }
  if (call.args.size() > 2) return call.usage("This command takes one or two arguments: <allocation> [task]");
  if (flags.err && flags.out) return call.fail("Unable to support both stdout and stderr");
  if (flags.lines > max_tail_lines) return call.fail(fmt::format("-n must be at most {}", max_tail_lines));
  if (flags.task.empty() && call.args.size() == 2) flags.task = call.args[1];
  auto id = flags.job ? alloc_of_job(call, call.args[0], flags.group) : find_alloc(call, call.args[0]);
  if (!id) return id.error();
  auto alloc = call.api().get("/v1/allocation/" + url_escaped(*id));
  if (!alloc) return call.fail("Error querying allocation: " + alloc.error().text);
  const bool all = flags.follow && !flags.err && !flags.out && !flags.tail && flags.lines < 0 && flags.bytes < 0;
  if (all && flags.task.empty() && !task_names(*alloc).empty()) return follow_all(call, *id, task_names(*alloc));
  const auto task = choose_task(call, *alloc, flags.task);
  if (!task) return task.error();
  return all ? follow_all(call, *id, {*task}) : read_log(call, *id, *task, flags);
}

}  // namespace agent::cli
