// `nomad job restart` restarts a job's tasks in place, or replaces its allocations, in batches.
#include <algorithm>
#include <charconv>
#include <chrono>
#include <map>
#include <optional>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/jobs/placement.hpp"
#include "agent/cli/lookup.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

constexpr std::int64_t restart_poll_interval = 500'000'000;         // nanoseconds
constexpr std::int64_t progress_message_interval = 60'000'000'000;  // nanoseconds
constexpr std::string_view indent = "    ";
constexpr std::size_t heading_bytes = 31;  // length of a prefix such as "==> 2026-11-22T12:16:28+01:00: "

struct RestartFlags {
  bool all_tasks = false, no_shutdown_delay = false, reschedule = false, verbose = false, yes = false;
  std::string batch_size = "1", batch_wait = "0s", on_error = "ask";
  std::vector<std::string> groups, tasks;

  // parse_restart_flags() computes the following fields from `batch_size` and `batch_wait`.
  std::size_t size = 1;
  bool is_percentage = false;
  bool asks_between = false;
  std::int64_t wait = 0;  // nanoseconds between two batches
};

std::optional<std::int64_t> nanoseconds_of(std::string_view text) {
  const auto parsed = core::describe::parse_duration(text);
  return parsed ? std::optional(parsed->count()) : std::nullopt;
}

/// Parses the flag values. Returns an error message, or "" if they are valid.
std::string parse_restart_flags(RestartFlags& flags, bool is_interactive) {
  std::string_view size = flags.batch_size;
  flags.is_percentage = size.ends_with('%');
  if (flags.is_percentage) size.remove_suffix(1);
  const auto read = std::from_chars(size.data(), size.data() + size.size(), flags.size);
  if (read.ec != std::errc{} || read.ptr != size.data() + size.size() || flags.size == 0)
    return fmt::format("Invalid -batch-size value {}: batch size must be an integer or a percentage, and not 0",
                       quoted(flags.batch_size));
  const auto needs_terminal = [&](std::string_view flag) {
    return fmt::format("Invalid -{} value \"ask\": \"ask\" cannot be used when terminal is not interactive", flag);
  };
  flags.asks_between = flags.batch_wait == "ask";
  if (flags.asks_between && !is_interactive && !flags.yes) return needs_terminal("batch-wait");
  if (!flags.asks_between) {
    const auto wait = nanoseconds_of(flags.batch_wait);
    if (!wait || *wait < 0)
      return fmt::format("Invalid -batch-wait value {}: not a duration", quoted(flags.batch_wait));
    flags.wait = *wait;
  }
  if (flags.on_error != "ask" && flags.on_error != "fail")
    return fmt::format("Invalid -on-error value {}: valid options are \"ask\" and \"fail\"", quoted(flags.on_error));
  if (flags.on_error == "ask" && !is_interactive && !flags.yes) return needs_terminal("on-error");
  if (flags.all_tasks && !flags.tasks.empty()) return "The -all-tasks option cannot be used with -task";
  if (flags.reschedule && !flags.tasks.empty()) return "The -reschedule option cannot be used with -task";
  return {};
}

bool is_listed(const std::vector<std::string>& names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

std::string ordinal(std::size_t number) {
  const std::size_t last = number % 10, last_two = number % 100;
  const bool is_teen = last_two >= 11 && last_two <= 13;
  return fmt::format("{}{}", number,
                     is_teen || last == 0 || last > 3 ? "th"
                     : last == 1                      ? "st"
                     : last == 2                      ? "nd"
                                                      : "rd");
}

std::string errors_told(const std::vector<std::string>& errors, std::size_t indented_by) {
  std::string out =
      fmt::format("{} {} occurred while restarting job:", errors.size(), errors.size() == 1 ? "error" : "errors");
  for (const std::string& error : errors) out += fmt::format("\n{}* {}", std::string(indented_by, ' '), error);
  return out;
}

// Whether a service of the allocation sets `only_serving`. Other jobs restart as in Nomad, regardless of their checks.
bool lists_only_serving(const Json& alloc) {
  const auto sets_key = [](const Json& block) {
    return std::ranges::any_of(items(block, "Services"), [](const Json& one) { return truth(one, "OnlyServing"); });
  };
  return std::ranges::any_of(items(at(alloc, "Job"), "TaskGroups"), [&](const Json& group) {
    return text(group, "Name") == text(alloc, "TaskGroup") &&
           (sets_key(group) || std::ranges::any_of(items(group, "Tasks"), sets_key));
  });
}

/// Data needed to detect when an allocation has been restarted or replaced.
struct PendingRestart {
  std::string id;
  std::string group;
  std::map<std::string, std::string> started;  // previous start time of each task to wait for
  std::int64_t index = 0;                      // state index at which the allocation was stopped
};

class Restart {
 public:
  Restart(Call& call, RestartFlags flags, std::string job)
      : call_(call), flags_(std::move(flags)), job_(std::move(job)), style_(call.style(flags_.verbose)) {}

  int run() {
    const auto allocs = eligible();
    if (!allocs) return allocs.error();
    if (allocs->empty()) {
      call_.output("No allocations to restart");
      return 0;
    }
    std::size_t size = flags_.size;
    if (flags_.is_percentage) size = (allocs->size() * size + 99) / 100;
    heading(fmt::format("Restarting {} allocation{}", allocs->size(), allocs->size() == 1 ? "" : "s"));
    std::vector<std::string> all_errors;
    bool is_cancelled = false;
    for (std::size_t first = 0; first < allocs->size() && !is_cancelled; first += size) {
      const auto batch = std::span(*allocs).subspan(first, std::min(size, allocs->size() - first));
      if (auto error = deployment_under_way(); !error.empty()) {
        all_errors.push_back(std::move(error));
        break;
      }
      if (size > 1)
        heading(fmt::format("Restarting {} batch of {} allocations", ordinal(first / size + 1), batch.size()));
      const std::vector<std::string> errors = restart(batch);
      all_errors.insert(all_errors.end(), errors.begin(), errors.end());
      if (first + batch.size() == allocs->size()) break;
      if (!errors.empty() && flags_.on_error == "fail") {
        heading("Stopping job restart due to error");
        break;
      }
      if (!errors.empty() && flags_.yes && will_happen_again_) {
        heading("Stopping job restart due to unrecoverable error");
        break;
      }
      is_cancelled = !flags_.yes && (flags_.asks_between || !errors.empty()) && !goes_on(errors);
      if (is_cancelled || flags_.wait == 0) continue;
      heading(fmt::format("Waiting {} before restarting the next batch", go_duration(flags_.wait)));
      call_.io().sleep(flags_.wait);
    }
    if (is_cancelled) heading("Job restart canceled");
    if (!all_errors.empty()) {
      if (!is_cancelled) heading("Job restart finished with errors");
      return call_.fail("\n" + errors_told(all_errors, 0));
    }
    if (is_cancelled) return 0;
    heading("Job restart finished");
    call_.output("\nJob restarted successfully!");
    return 0;
  }

 private:
  std::string now() const { return format_time(call_.io().now()); }
  void heading(const std::string& words) { call_.output(call_.paint().bold(fmt::format("==> {}: {}", now(), words))); }
  void line(const std::string& words) { call_.output(fmt::format("{}{}: {}", indent, now(), words)); }

  std::expected<std::vector<Json>, int> eligible() {
    auto allocs = call_.api().get("/v1/job/" + url_escaped(job_) + "/allocations", {{"all", "true"}});
    if (!allocs)
      return std::unexpected(
          call_.fail(fmt::format("Error retrieving allocations for job {}: {}", quoted(job_), allocs.error().text)));
    std::vector<Json> out;
    for (const Json& alloc : items(*allocs)) {
      const auto why = reason_to_skip(alloc);
      if (why.empty())
        out.push_back(alloc);
      else if (flags_.verbose)
        line(fmt::format("Skipping allocation {} because {}", quoted(text(alloc, "ID")), why));
    }
    return out;
  }

  std::string reason_to_skip(const Json& alloc) const {
    if (text(alloc, "ClientStatus") != "running")
      return fmt::format("desired status is {} and client status is {}", quoted(text(alloc, "DesiredStatus")),
                         quoted(text(alloc, "ClientStatus")));
    if (const auto next = text(alloc, "NextAllocation"); !next.empty())
      return fmt::format("it has already been replaced by {}", quoted(next));
    if (!flags_.groups.empty() && !is_listed(flags_.groups, text(alloc, "TaskGroup")))
      return "it doesn't have any of requested groups";
    const auto has = [&](const std::string& task) { return has_task(alloc, task); };
    if (!flags_.tasks.empty() && std::ranges::none_of(flags_.tasks, has))
      return "it doesn't have any of requested tasks";
    return {};
  }
  static bool has_task(const Json& alloc, const std::string& task) { return has(at(alloc, "TaskStates"), task); }

  // Returns an error message if the job has an active deployment, because the deployment and the restart would replace
  // the same allocations.
  std::string deployment_under_way() {
    auto deployments = call_.api().get("/v1/job/" + url_escaped(job_) + "/deployments");
    if (!deployments)
      return fmt::format("Error retrieving deployments for job {}: {}", quoted(job_), deployments.error().text);
    for (const Json& one : items(*deployments)) {
      const auto status = text(one, "Status");
      if (status != "failed" && status != "successful" && status != "cancelled")
        return fmt::format("Deployment {} is {}", quoted(style_.id(text(one, "ID"))), quoted(status));
    }
    return {};
  }

  // Restarts all allocations in the batch, then waits for each one.
  std::vector<std::string> restart(std::span<const Json> batch) {
    std::vector<std::string> errors;
    std::vector<PendingRestart> begun;
    const auto note = [&](const std::string& id, const std::string& why) {
      errors.push_back(fmt::format("Error restarting allocation {}: {}", quoted(style_.id(id)), why));
    };
    for (const Json& alloc : batch) {
      auto one = flags_.reschedule ? stop(alloc) : start_again(alloc);
      if (one)
        begun.push_back(std::move(*one));
      else
        note(text(alloc, "ID"), one.error());
    }
    for (const PendingRestart& one : begun)
      if (const auto why = flags_.reschedule ? wait_for_next(one) : wait_for_tasks(one); !why.empty())
        note(one.id, why);
    return errors;
  }

  std::expected<PendingRestart, std::string> start_again(const Json& alloc) {
    PendingRestart out{.id = text(alloc, "ID"), .group = text(alloc, "TaskGroup"), .started = {}};
    const auto where = fmt::format("allocation {} for group {}", quoted(style_.id(out.id)), quoted(out.group));
    std::vector<std::string> tasks;  // an empty name requests a restart of the whole allocation
    if (flags_.tasks.empty()) {
      tasks.emplace_back();
      line(fmt::format("Restarting {} tasks in {}", flags_.all_tasks ? "all" : "running", where));
    }
    for (const auto& task : flags_.tasks) {
      if (!has_task(alloc, task)) continue;
      tasks.push_back(task);
      line(fmt::format("Restarting task {} in {}", quoted(task), where));
    }
    for (const auto& [name, state] : members(alloc, "TaskStates"))
      if (text(*state, "State") == "running" && (tasks.front().empty() || is_listed(tasks, name)))
        out.started[name] = text(*state, "StartedAt");
    for (const auto& task : tasks) {
      const Json body = boost::json::object{{"TaskName", task}, {"AllTasks", flags_.all_tasks}};
      const auto answer = call_.api().put("/v1/client/allocation/" + url_escaped(out.id) + "/restart", {}, &body);
      if (!answer && task.empty()) return std::unexpected(told(answer.error()));
      if (!answer)
        return std::unexpected(fmt::format("Failed to restart task {}: {}", quoted(task), told(answer.error())));
    }
    return out;
  }

  std::expected<PendingRestart, std::string> stop(const Json& alloc) {
    PendingRestart out{.id = text(alloc, "ID"), .group = text(alloc, "TaskGroup"), .started = {}};
    line(fmt::format("Rescheduling allocation {} for group {}", quoted(style_.id(out.id)), quoted(out.group)));
    const Query query = flags_.no_shutdown_delay ? Query{{"no_shutdown_delay", "true"}} : Query{};
    const auto answer = call_.api().put("/v1/allocation/" + url_escaped(out.id) + "/stop", query);
    if (!answer) return std::unexpected("Failed to stop allocation: " + told(answer.error()));
    out.index = number(*answer, "Index");
    if (text(alloc, "JobType") != "system") return out;
    // A system job's allocation is replaced only when the job is evaluated again.
    const Json body =
        boost::json::object{{"JobID", job_}, {"EvalOptions", boost::json::object{{"ForceReschedule", true}}}};
    const auto evaluated = call_.api().put("/v1/job/" + url_escaped(job_) + "/evaluate", {}, &body);
    if (!evaluated) return std::unexpected("Failed evaluate job: " + told(evaluated.error()));
    return out;
  }

  std::string told(const ApiError& error) {
    will_happen_again_ |= error.text.find("Permission denied") != std::string::npos;
    return error.text;
  }

  /// Polls `look` until it returns a value: "" for success, or an error message.
  template <class Look>
  std::string wait_until(const std::string& still, const Look& look) {
    std::int64_t next_word = call_.io().now() + progress_message_interval;
    while (true) {
      if (std::optional<std::string> over = look()) return *over;
      if (call_.io().now() >= next_word) {
        line("Still waiting for " + still);
        next_word += progress_message_interval;
      }
      call_.io().sleep(restart_poll_interval);
    }
  }

  std::string wait_for_tasks(const PendingRestart& begun) {
    const auto name = "allocation " + quoted(style_.id(begun.id));
    return wait_until(name + " to run again", [&]() -> std::optional<std::string> {
      const auto alloc = call_.api().get("/v1/allocation/" + url_escaped(begun.id));
      if (!alloc) return fmt::format("Failed to retrieve {}: {}", name, told(alloc.error()));
      const auto status = text(*alloc, "ClientStatus");
      if (status != "running" && status != "pending")
        return fmt::format("the allocation's status changed to {}", quoted(status));
      const auto runs_again = [&](const auto& task) {
        const Json& state = at(*alloc, {"TaskStates", task.first});
        return text(state, "State") == "running" && text(state, "StartedAt") != task.second;
      };
      return std::ranges::all_of(begun.started, runs_again) ? std::optional(wait_for_serving(*alloc)) : std::nullopt;
    });
  }

  // Also waits until the allocation that this one takes over from has been stopped.
  std::string wait_for_serving(const Json& started) {
    constexpr std::int64_t timeout = std::chrono::nanoseconds(std::chrono::minutes(10)).count();
    const std::string old_id = flags_.reschedule ? text(at(started, "Handover"), "From") : "";
    if (old_id.empty() && !lists_only_serving(started)) return "";
    const std::string id = text(started, "ID");
    const std::string name = "allocation " + quoted(style_.id(id));
    const std::int64_t deadline = call_.io().now() + timeout;
    return wait_until(name + " to serve", [&]() -> std::optional<std::string> {
      const auto alloc = call_.api().get("/v1/allocation/" + url_escaped(id), {{"health", "true"}});
      if (!alloc) return fmt::format("Failed to retrieve {}: {}", name, told(alloc.error()));
      const std::string status = text(*alloc, "Serving");
      if (status != "serving" && (status == "stopped" || call_.io().now() >= deadline))
        return fmt::format("{} does not serve: {}", name, status);
      if (status != "serving") return std::nullopt;
      if (old_id.empty()) return "";
      const auto old = call_.api().get("/v1/allocation/" + url_escaped(old_id));
      if (!old) return "Failed to retrieve the replaced allocation: " + told(old.error());
      return text(*old, "DesiredStatus") == "run" ? std::nullopt : std::optional(std::string());
    });
  }

  std::string wait_for_next(const PendingRestart& begun) {
    std::string id = begun.id;
    return wait_until(
        fmt::format("allocation {} to be replaced", quoted(style_.id(begun.id))), [&]() -> std::optional<std::string> {
          const auto alloc = call_.api().get("/v1/allocation/" + url_escaped(id));
          if (!alloc)
            return fmt::format("Failed to retrieve allocation {}: {}", quoted(style_.id(id)), told(alloc.error()));
          if (const auto next = text(*alloc, "NextAllocation"); !next.empty()) {
            const auto named = quoted(style_.id(next));
            line(fmt::format("Allocation {} replaced by {}, waiting for {} to start running", quoted(style_.id(id)),
                             named, named));
            id = next;
            return std::nullopt;
          }
          if (id == begun.id) return placement_failure(begun);
          if (!at(*alloc, "Handover").is_null()) return wait_for_serving(*alloc);
          if (text(*alloc, "ClientStatus") != "running") return std::nullopt;
          line(fmt::format("Allocation {} is \"running\"", quoted(style_.id(id))));
          return wait_for_serving(*alloc);
        });
  }

  std::optional<std::string> placement_failure(const PendingRestart& begun) {
    const auto evals = call_.api().get("/v1/job/" + url_escaped(job_) + "/evaluations");
    if (!evals) return fmt::format("Failed to retrieve evaluations for job {}: {}", quoted(job_), told(evals.error()));
    for (const Json& eval : items(*evals)) {
      const Json& failure = at(eval, {"FailedTGAllocs", begun.group});
      if (text(eval, "Status") != "blocked" || number(eval, "CreateIndex") < begun.index || !failure.is_object())
        continue;
      will_happen_again_ = true;
      return fmt::format("Evaluation {} has placement failures for group {}:\n{}", quoted(style_.id(text(eval, "ID"))),
                         quoted(begun.group), format_metrics(failure, false, indent));
    }
    return std::nullopt;
  }

  bool goes_on(const std::vector<std::string>& errors) {
    if (!errors.empty()) heading(errors_told(errors, heading_bytes));
    std::string question = errors.empty()       ? "Proceed with the next batch?"
                           : will_happen_again_ ? "The errors above are likely to happen again. Ignore them anyway and "
                                                  "proceed with the next batch?"
                                                : "Ignore the errors above and proceed with the next batch?";
    question += errors.empty() ? " [Y/n" : " [y/N";
    question += flags_.asks_between ? "/<wait duration>]" : "]";
    while (true) {
      call_.io().out(call_.paint().finish(call_.paint().bold(fmt::format("==> {}: {}", now(), question))) + " ");
      const auto said = call_.io().read_line();
      if (!said) return false;
      const auto answer = trimmed(*said);
      if (answer.empty()) return errors.empty();
      if (answer == "y" || answer == "Y" || answer == "yes") return true;
      if (answer == "n" || answer == "N" || answer == "no") return false;
      if (const auto wait = nanoseconds_of(answer); flags_.asks_between && wait && *wait >= 0) {
        flags_.asks_between = false;
        flags_.wait = *wait;
        heading("Proceeding restarts with new wait time of " + go_duration(*wait));
        return true;
      }
      call_.output(fmt::format("{}Invalid answer {}", std::string(heading_bytes, ' '), quoted(answer)));
    }
  }

  Call& call_;
  RestartFlags flags_;
  std::string job_;
  Style style_;
  bool will_happen_again_ = false;  // an error occurred that is likely to recur in the next batch
};

}  // namespace

int job_restart(Call& call) {
  RestartFlags flags;
  call.flags.add("all-tasks", flags.all_tasks, "Also restart finished tasks, except poststop tasks.");
  call.flags.add("batch-size", flags.batch_size,
                 "Number or percentage of allocations to restart at a time. Default 1.");
  call.flags.add("batch-wait", flags.batch_wait,
                 "Time to wait between batches, or `ask` to prompt before continuing. Default 0s.");
  call.flags.add("group", flags.groups, "Restart only allocations of this group. Can be repeated.");
  call.flags.add("no-shutdown-delay", flags.no_shutdown_delay,
                 "With -reschedule, do not wait for the shutdown delay of groups and tasks.");
  call.flags.add("on-error", flags.on_error, "What to do after an error: `ask` or `fail`. Default ask.");
  call.flags.add("reschedule", flags.reschedule,
                 "Stop the allocations and wait for replacements, instead of restarting in place.");
  call.flags.add("task", flags.tasks, "Restart only this task. Can be repeated.");
  call.flags.add("verbose", flags.verbose, "Show full IDs and more detail.");
  call.flags.add("yes", flags.yes, "Continue without asking.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job>");
  if (const auto wrong = parse_restart_flags(flags, call.io().terminal != nullptr); !wrong.empty())
    return call.usage(wrong);
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  if (flags.reschedule) {
    const auto whole = call.api().get("/v1/job/" + url_escaped(*job));
    if (!whole) return call.fail("Error querying job: " + whole.error().text);
    if (const auto type = text(*whole, "Type"); type == "sysbatch")
      return call.fail(fmt::format("Jobs of type {} are not allowed to be rescheduled.", quoted(type)));
  }
  return Restart(call, std::move(flags), *job).run();
}

}  // namespace agent::cli
