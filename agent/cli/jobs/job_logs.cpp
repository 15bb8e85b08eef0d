// Implements `nomad job logs`, which prints or follows the logs of all of a job's allocations.
#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <thread>
#include <tuple>

#include <fmt/format.h>

#include "agent/cli/allocs/log_reader.hpp"
#include "agent/cli/allocs/tail.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/times.hpp"
#include "core/model/one_off.hpp"

namespace agent::cli {
namespace {

// Each followed log takes a connection. By default, an agent allows 100 from one address.
constexpr std::ptrdiff_t max_followed_logs = 80;
constexpr std::int64_t job_logs_poll_nanos = 1'000'000'000;

struct JobLogFlags {
  bool all = false, follow = false, tail = false, err = false, out = false, verbose = false;
  std::int64_t lines = -1;
  std::string group, task;

  bool selects(std::string_view its_group, std::string_view its_task) const {
    return (group.empty() || group == its_group) && (task.empty() || task == its_task);
  }
};

class JobLogs {
 public:
  JobLogs(Call& call, JobLogFlags flags, const std::string& job)
      : call_(call), flags_(std::move(flags)), path_("/v1/job/" + url_escaped(job)) {}

  int run() {
    const auto allocs = call_.api().get(path_ + "/allocations");
    if (!allocs) return call_.fail("Error fetching allocations: " + allocs.error().text);
    for (const Json& alloc : items(*allocs))
      if (!flags_.all && !is_current(alloc)) left_out_.insert(text(alloc, "ID"));
    const auto is_unseen_failure = [&](const Json& alloc) {
      return text(alloc, "ClientStatus") == "failed" && left_out_.contains(text(alloc, "ID"));
    };
    if (std::ranges::any_of(items(*allocs), is_unseen_failure))
      call_.warn("An earlier allocation has failed. Use -all to see its logs.");
    update(*allocs, flags_.lines);
    if (const auto live = count(&Log::is_live); flags_.follow && live > max_followed_logs)
      return call_.fail(fmt::format("Cannot follow {} logs; the limit is {}. Use -group, -task, -stdout or -stderr.",
                                    live, max_followed_logs));
    if (flags_.follow)
      follow();
    else
      for (auto& [key, log] : logs_) read(*log, false, {});
    if (logs_.empty() && !has_failed_ && (!flags_.follow || !left_out_.empty()))
      return call_.fail(left_out_.empty() ? "No task has started"
                                          : "No current allocation has logs. Use -all for stopped and replaced ones.");
    return has_failed_ ? 1 : 0;
  }

 private:
  /// While `is_busy`, the members before it belong to `thread`.
  struct Log {
    LogReader reader;
    std::string name;
    std::int64_t tail_lines;  // negative once the tail has been read, or if the whole log is wanted
    bool is_read = false;     // to its end, after the task had ended
    std::string error{};      // the last one reported
    std::atomic<bool> is_busy = false;
    bool is_live = false;  // the task may write more
    bool is_listed = false;
    std::jthread thread{};
  };
  // The group, the length of the allocation's index and the index (so that 2 sorts before 10), its age and ID, the
  // task, and whether the log is stderr.
  using Key = std::tuple<std::string, std::size_t, std::string, std::int64_t, std::string, std::string, bool>;

  static bool has_ended(const Json& alloc) {
    const std::string status = text(alloc, "ClientStatus");
    return status == "complete" || status == "failed" || status == "lost";
  }

  static bool is_current(const Json& alloc) {
    return !has_ended(alloc) || (text(alloc, "DesiredStatus") == "run" && text(alloc, "NextAllocation").empty());
  }

  template <class Flag>
  std::ptrdiff_t count(Flag Log::* flag) const {
    return std::ranges::count_if(logs_, [&](const auto& entry) -> bool { return (*entry.second).*flag; });
  }

  /// Adds the logs of the tasks that have started, and drops those of collected allocations.
  void update(const Json& allocs, std::int64_t tail_lines) {
    for (auto& [key, log] : logs_) log->is_listed = false;
    for (const Json& alloc : items(allocs)) {
      if (left_out_.contains(text(alloc, "ID"))) continue;
      for (const auto& [task, state] : members(alloc, "TaskStates")) {
        if (!flags_.selects(text(alloc, "TaskGroup"), task) || !parse_time(text(*state, "StartedAt"))) continue;
        for (const bool is_stderr : {false, true}) {
          if (flags_.err != flags_.out && flags_.err != is_stderr) continue;
          Log& log = log_of(alloc, task, is_stderr, tail_lines);
          log.is_listed = true;
          log.is_live = !has_ended(alloc) && text(*state, "State") != "dead";
        }
      }
    }
    std::erase_if(logs_, [](const auto& entry) { return !entry.second->is_listed && !entry.second->is_busy; });
  }

  Log& log_of(const Json& alloc, const std::string& task, bool is_stderr, std::int64_t tail_lines) {
    const std::string id = text(alloc, "ID"), name = text(alloc, "Name"), group = text(alloc, "TaskGroup");
    const std::string index = name.substr(std::min(name.rfind('['), name.size()));
    auto& log = logs_[{group, index.size(), index, number(alloc, "CreateIndex"), id, task, is_stderr}];
    if (log) return *log;
    const std::string label = fmt::format("{}{} {} {}", group, index, call_.style(flags_.verbose).id(id), task);
    const std::string type = is_stderr ? "stderr" : "stdout";
    const auto print = [this](std::string_view lines) {
      const std::lock_guard lock(printing_);
      call_.io().out(lines);
    };
    log = std::make_unique<Log>(LogReader(call_.api(), {id, task, type, call_.paint().finish(label) + ": "}, print),
                                type + " of " + label, tail_lines);
    return *log;
  }

  void read(Log& log, bool follows, const std::stop_token& stop) {
    const bool wants_tail = log.tail_lines >= 0;
    auto result = wants_tail ? log.reader.read_tail(log.tail_lines) : LogReader::Result();
    if (result) log.tail_lines = -1;
    if (result && (follows || !wants_tail)) result = log.reader.read_on(follows, stop);
    log.is_read = result || !follows;
    if (log.is_read) log.reader.flush();
    if (!result) report("Error reading " + log.name, result.error(), log.error);
    if (!result && !follows) has_failed_ = true;
  }

  /// An error is printed once, however often its request is retried.
  void report(const std::string& what, const ApiError& error, std::string& last) {
    if (error.status == 403) {
      has_failed_ = true;
      stop_.request_stop();
    }
    const std::lock_guard lock(printing_);
    if (std::exchange(last, error.text) != error.text) call_.error(what + ": " + error.text);
  }

  /// Returns false if no log is being read or has more to read.
  bool start_readers() {
    std::ptrdiff_t busy = 0;
    std::vector<Log*> due;
    for (auto& [key, log] : logs_) {
      if (log->is_busy)
        ++busy;
      else if (log->is_live || !log->is_read)
        due.push_back(log.get());
    }
    // The logs of ended tasks come first, because they soon give their connections back.
    std::ranges::stable_sort(due, {}, &Log::is_live);
    due.resize(std::min(due.size(), static_cast<std::size_t>(max_followed_logs - busy)));
    for (Log* const log : due) {
      log->is_busy = true;
      log->thread = std::jthread([this, log, follows = log->is_live] {
        read(*log, follows, stop_.get_token());
        log->is_busy = false;
      });
    }
    return busy > 0 || !due.empty();
  }

  bool has_job_ended() {
    const auto job = call_.api().get(path_);
    return job ? text(*job, "Status") == "dead" : job.error().status == 404;
  }

  void follow() {
    std::string list_error, limit_error;
    // The allocations are listed once more after the job has ended, so that a short last one is not missed.
    for (bool is_last = false; !stop_.stop_requested();) {
      const bool is_reading = start_readers();
      if (!is_reading && is_last) break;
      is_last = !is_reading && has_job_ended();
      if (!is_last) call_.io().sleep(job_logs_poll_nanos);
      if (const auto allocs = call_.api().get(path_ + "/allocations"))
        update(*allocs, -1);
      else
        report("Error fetching allocations", allocs.error(), list_error);
      if (count(&Log::is_live) > max_followed_logs)
        report("Some logs wait until others end", {0, fmt::format("the limit is {}", max_followed_logs)}, limit_error);
    }
  }

  Call& call_;
  JobLogFlags flags_;
  std::string path_;
  std::set<std::string> left_out_;  // allocations that were stopped or replaced before the command began
  std::mutex printing_;
  std::stop_source stop_;
  std::atomic<bool> has_failed_ = false;
  std::map<Key, std::unique_ptr<Log>> logs_;  // last, because its threads use the other members
};

bool has_selected_task(const Json& job, const JobLogFlags& flags) {
  for (const Json& group : items(job, "TaskGroups"))
    for (const Json& task : items(group, "Tasks"))
      if (flags.selects(text(group, "Name"), text(task, "Name"))) return true;
  return false;
}

/// Returns the job's own ID, or that of the latest run of a periodic or parameterized job.
std::expected<std::string, int> job_with_logs(Call& call, const Json& job) {
  std::string id = text(job, "ID");
  if (at(job, "Periodic").is_null() && (at(job, "ParameterizedJob").is_null() || truth(job, "Dispatched"))) return id;
  const auto jobs = call.api().get("/v1/jobs", {{"prefix", id + "/"}});
  if (!jobs) return std::unexpected(call.fail("Error querying the job's runs: " + jobs.error().text));
  const Json* latest = nullptr;
  const auto is_run = [&](const Json& run) {
    return text(run, "ParentID") == id && !text(run, "ID").starts_with(id + std::string(core::model::one_off_infix));
  };
  for (const Json& run : items(*jobs))
    if (is_run(run) && (!latest || number(run, "CreateIndex") > number(*latest, "CreateIndex"))) latest = &run;
  if (!latest) return std::unexpected(call.fail(fmt::format("Job {} has no runs with logs", quoted(id))));
  // A run that waits in line has no logs.
  const auto rank = [](const Json& run) {
    return std::pair(text(run, "Status") != "pending", number(run, "CreateIndex"));
  };
  if (call.api().get("/v1/job/" + url_escaped(text(*latest, "ID")) + "/gate").value_or(Json()).is_object())
    for (const Json& run : items(*jobs))
      if (is_run(run) && rank(run) > rank(*latest)) latest = &run;
  call.warn("Showing the latest run, " + quoted(text(*latest, "ID")));
  return text(*latest, "ID");
}

}  // namespace

int job_logs(Call& call) {
  JobLogFlags flags;
  call.flags.add("all", flags.all, "Include stopped and replaced allocations.");
  call.flags.add("f", flags.follow, "Follow the logs, also those of new allocations, until the job ends.");
  call.flags.add("group", flags.group, "Show only the tasks of this group.", "group");
  call.flags.add("task", flags.task, "Show only the tasks with this name.", "task");
  call.flags.add("n", flags.lines, "Number of lines to show from the end of each log.");
  call.flags.add("tail", flags.tail, "Show the end of each log only: 10 lines, unless -n is given.");
  call.flags.add("stderr", flags.err, "Show only stderr.");
  call.flags.add("stdout", flags.out, "Show only stdout.");
  call.flags.add("verbose", flags.verbose, "Show full IDs.");
  if (!call.parse_one("<job>")) return call.exit();
  if (flags.lines > max_tail_lines) return call.fail(fmt::format("-n must be at most {}", max_tail_lines));
  if (flags.tail && flags.lines < 0) flags.lines = default_tail_lines;
  if (flags.follow && !call.io().runs_programs) return call.fail("-f cannot be simulated");
  const auto id = find_job(call, call.args[0]);
  if (!id) return id.error();
  const auto job = call.api().get("/v1/job/" + url_escaped(*id));
  if (!job) return call.fail("Error querying job: " + job.error().text);
  if (!has_selected_task(*job, flags))
    return call.fail(fmt::format("No task of job {} matches -group and -task", quoted(*id)));
  const auto shown = job_with_logs(call, *job);
  return shown ? JobLogs(call, std::move(flags), *shown).run() : shown.error();
}

}  // namespace agent::cli
