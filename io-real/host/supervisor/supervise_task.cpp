#include "io-real/host/supervisor/supervise_task.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/supervisor/guardian.hpp"
#include "io-real/host/supervisor/record_watch.hpp"
#include "io-real/host/supervisor/supervise_plugin_task.hpp"
#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/supervisor/task_output.hpp"
#include "io-real/host/supervisor/task_process.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/retry.hpp"
#include "io-real/host/tasks/end_notice.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

constexpr int spec_fd = 0;
constexpr int report_fd = 1;
constexpr std::int64_t sweep_limit_ns = 5'000'000'000;
constexpr int sweep_pause_ms = 20;

std::int64_t clock_ns(clockid_t clock) {
  timespec now{};
  ::clock_gettime(clock, &now);
  return now.tv_sec * 1'000'000'000LL + now.tv_nsec;
}

// A failed step in starting the task. If the errno is 0, `what` is the complete message.
struct StartFailure {
  std::string what;
  int error = errno;
};

class Supervisor {
 public:
  explicit Supervisor(SupervisorSpec spec) : spec_(std::move(spec)) {}
  int run();

 private:
  std::optional<StartFailure> start();
  std::optional<StartFailure> open_outputs(ChildPipes& pipes);
  std::optional<StartFailure> release_task(Fd gate, const Fd& words);
  bool agent_listens() const;
  void report(const std::optional<StartFailure>& failure) const;

  void watch();
  void take_signals();
  void obey(int signal) const;
  bool reap_children();
  void sweep();

  SupervisorSpec spec_;
  ShutdownWatch shutdown_{spec_.stop, !spec_.own_cgroup.empty()};
  std::vector<std::string> warnings_;
  TaskRecord record_;
  Fd signals_;
  Fd end_notice_;
  TaskOutput stdout_;
  TaskOutput stderr_;
  pid_t task_ = 0;
  bool task_reaped_ = false;
  RecordWatch record_watch_;
};

int Supervisor::run() {
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  sigset_t heard;
  ::sigemptyset(&heard);
  ::sigaddset(&heard, SIGCHLD);
  ::sigaddset(&heard, SIGRTMIN);
  ShutdownWatch::add_signals(heard);
  signals_.reset(::signalfd(-1, &heard, SFD_CLOEXEC | SFD_NONBLOCK));
  // Adopt the task's orphaned processes so that we can find and kill them.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  ::prctl(PR_SET_NAME, "nomad-supervise");

  const auto failure = start();
  if (failure && task_ > 0) {
    ::kill(task_, SIGKILL);
    sweep();
  }
  if (failure) ::unlink(spec_.record_path.c_str());
  if (failure) remove_cgroups(record_.groups());
  report(failure);
  if (failure) return 1;

  const Fd null(::open("/dev/null", O_RDWR | O_CLOEXEC));
  ::dup2(null.get(), report_fd);
  const std::string record_path = std::move(spec_.record_path);
  const auto store = spec_.is_record_temporary ? &store_end_unsynced : &store_end;
  spec_ = {};
  spec_.record_path = record_path;
  ::malloc_trim(0);
  watch();
  remove_cgroups(record_.groups());
  write_all(end_notice_.get(), format_record(record_));
  // Do not overwrite the record of a newer run of the task.
  const auto there = read_record(spec_.record_path);
  // Retry, because an unrecorded exit makes the task run again if the agent is away.
  if (!there || !*there || (*there)->supervisor == record_.supervisor)
    with_retries([&] { return store(spec_.record_path, record_); });
  stdout_.close();
  stderr_.close();
  return 0;
}

std::optional<StartFailure> Supervisor::open_outputs(ChildPipes& pipes) {
  if (spec_.logs_disabled) return std::nullopt;
  const RotatedLog::Limits limits{static_cast<std::uint32_t>(spec_.log_max_files), spec_.log_max_file_bytes};
  const auto open = [&](TaskOutput& output, const char* name, Fd& end) {
    Pipe pipe;
    if (!open_pipe(pipe)) return false;
    ::fcntl(pipe.read.get(), F_SETFL, O_NONBLOCK);
    output.pipe = std::move(pipe.read);
    end = std::move(pipe.write);
    output.log.emplace(spec_.log_folder, spec_.log_name + name, limits);
    return true;
  };
  if (!open(stdout_, ".stdout", pipes.output) || !open(stderr_, ".stderr", pipes.errors)) return StartFailure{"pipe"};
  return std::nullopt;
}

std::optional<StartFailure> Supervisor::start() {
  if (!signals_) return StartFailure{"signalfd"};
  if (end_notice_ = make_end_notice(); !end_notice_) return StartFailure{"pipe"};
  if (!spec_.own_cgroup.empty() && !join_cgroup(spec_.own_cgroup))
    return StartFailure{"join " + spec_.own_cgroup, errno == ENOENT ? EAGAIN : errno};
  ChildPipes pipes;
  if (!open_pipe(pipes.gate) || !open_pipe(pipes.words)) return StartFailure{"pipe"};
  if (auto failed = open_outputs(pipes)) return failed;
  record_.boot_id = spec_.boot_id;
  const auto own_start = start_ticks(::getpid());
  if (!own_start) return StartFailure{"read the supervisor's start time"};
  record_.supervisor = {::getpid(), *own_start};
  record_.cgroup = make_cgroup(spec_.cgroups);
  const int cgroup_error = record_.cgroup.empty() ? errno : 0;
  record_.directory = spec_.directory;
  record_.user = spec_.user;
  if (spec_.isolation) record_.capabilities = spec_.isolation->capabilities;

  // The next child becomes PID 1 of the new namespace. When it exits, all other processes there are killed.
  const bool has_own_pids = spec_.isolation && !spec_.isolation->host_pid;
  if (has_own_pids && ::unshare(CLONE_NEWPID) != 0) return StartFailure{"unshare"};
  task_ = ::fork();
  if (task_ < 0) return StartFailure{"fork"};
  if (task_ == 0) become_task(spec_, record_.cgroup, pipes);
  // A process whose children go to another namespace cannot start the threads that write the logs.
  if (has_own_pids) ::setns(Fd(::open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC)).get(), CLONE_NEWPID);
  ::setpgid(task_, task_);  // the child does this too, to avoid a race
  warnings_ = enter_limit_groups(spec_.limits, task_);
  if (spec_.may_lack_limits && record_.cgroup.empty()) warnings_.clear();
  if (cgroup_error != 0) warnings_.push_back(errno_text("The task has no control group: mkdir", cgroup_error));
  for (const ControlGroup& group : spec_.limits)
    if (!group.shared && !group.folder.empty() && group.folder != record_.cgroup)
      record_.limit_groups.push_back(group.folder);
  Fd gate = std::move(pipes.gate.write);
  const Fd words = std::move(pipes.words.read);
  pipes = {};  // close the child's ends
  return release_task(std::move(gate), words);
}

// Write the record before releasing the task. Otherwise an agent killed in between would leave an untracked task.
std::optional<StartFailure> Supervisor::release_task(Fd gate, const Fd& words) {
  const auto started = start_ticks(task_);
  if (!started && may_pass(errno)) return StartFailure{"read the task's start time"};
  // A child that was killed immediately has no start time. The supervisor still records the child's exit.
  record_.task = {task_, started.value_or(0)};
  if (!replace_file(spec_.record_path, format_record(record_), false)) return StartFailure{"record"};
  if (!agent_listens()) return StartFailure{"the agent has exited", 0};
  write_all(gate.get(), "go");
  gate.reset();
  // Read the child's messages until the pipe closes, which happens when the child calls exec or exits.
  while (const auto word = read_child_message(words)) {
    if (word->failed) return StartFailure{word->what, word->error};
    warnings_.push_back(word->what);
  }
  return std::nullopt;
}

bool Supervisor::agent_listens() const {
  pollfd agent{.fd = report_fd, .events = 0, .revents = 0};
  return ::poll(&agent, 1, 0) == 0;  // POLLERR means that the read end is closed
}

void Supervisor::report(const std::optional<StartFailure>& failure) const {
  StartReport report{.pid = record_.task.pid, .start_ticks = record_.task.start_ticks, .warnings = warnings_};
  if (failure) report.failed = failure->what;
  if (failure) report.error = failure->error;
  write_all(report_fd, format_report(report));  // errors are harmless, because the record is already written
}

void Supervisor::watch() {
  while (!task_reaped_) {
    pollfd waiting[3] = {{signals_.get(), POLLIN, 0}, {stdout_.pipe.get(), POLLIN, 0}, {stderr_.pipe.get(), POLLIN, 0}};
    const int ready = ::poll(waiting, 3, shutdown_.sleep_ms(ShutdownWatch::now(), RecordWatch::interval_ms));
    if (shutdown_.take_kill(ShutdownWatch::now())) obey(SIGKILL);
    if (record_watch_.is_due(ShutdownWatch::now())) {
      obey(record_watch_.look(spec_.record_path, ShutdownWatch::now()));
      stdout_.retry();
      stderr_.retry();
    }
    if (ready <= 0) continue;
    if (waiting[1].revents != 0) stdout_.pump();
    if (waiting[2].revents != 0) stderr_.pump();
    if (waiting[0].revents != 0) take_signals();
  }
  sweep();
  stdout_.drain();
  stderr_.drain();
}

void Supervisor::take_signals() {
  signalfd_siginfo info{};
  while (::read(signals_.get(), &info, sizeof info) == static_cast<ssize_t>(sizeof info)) {
    if (static_cast<int>(info.ssi_signo) == SIGRTMIN && info.ssi_code == SI_QUEUE) obey(info.ssi_int);
    if (const auto signal = shutdown_.hear(info, ShutdownWatch::now())) obey(*signal);
  }
  reap_children();
}

void Supervisor::obey(int signal) const {
  // Do not signal a task that has been reaped, because its PID may have been reused.
  if (task_reaped_ || signal <= 0 || signal >= NSIG) return;
  ::kill(task_, signal);
  if (signal != SIGKILL) return;
  kill_cgroup(record_.cgroup);
  ::kill(-task_, signal);
}

// Reaps exited children and notes the task's exit status. Returns false if no children remain.
bool Supervisor::reap_children() {
  int status = 0;
  pid_t child = 0;
  while ((child = ::waitpid(-1, &status, WNOHANG)) > 0) {
    if (child != task_) continue;
    task_reaped_ = true;
    TaskEnd end;
    end.unix_ns = clock_ns(CLOCK_REALTIME);
    end.signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    end.exit_code = WIFSIGNALED(status) ? 128 + end.signal : WEXITSTATUS(status);
    // Do not report an OOM kill if the task exited successfully, even if one of its children was OOM-killed.
    end.oom_killed = end.exit_code != 0 && std::ranges::any_of(record_.groups(), cgroup_was_oom_killed);
    if (shutdown_.is_stopping()) end.exit_code = TaskEnd::interrupted;
    end.after_sigterm = shutdown_.had_sigterm(ShutdownWatch::now());
    record_.end = end;
  }
  return child == 0 || errno != ECHILD;
}

// Kills leftover processes: first those in the task's cgroup, then the orphans that the supervisor adopted. The second
// step repeats, because killing an orphan makes the supervisor adopt that orphan's children.
void Supervisor::sweep() {
  const auto give_up = clock_ns(CLOCK_MONOTONIC) + sweep_limit_ns;
  kill_cgroup(record_.cgroup);
  while (reap_children() && clock_ns(CLOCK_MONOTONIC) < give_up) {
    for (const pid_t child : children_of(::getpid())) ::kill(child, SIGKILL);
    pollfd signal{signals_.get(), POLLIN, 0};
    ::poll(&signal, 1, sweep_pause_ms);
    take_signals();
    stdout_.pump();
    stderr_.pump();
  }
}

}  // namespace

void supervise_task() {
  std::string bytes;
  char buffer[4096];
  ssize_t count = 0;
  ::lseek(spec_fd, 0, SEEK_SET);
  while (bytes.size() < max_spec_bytes && (count = ::read(spec_fd, buffer, sizeof buffer)) > 0)
    bytes.append(buffer, static_cast<std::size_t>(count));
  auto spec = decode_spec(bytes);
  if (!spec) ::_exit(2);
  if (spec->guards) guard_supervisor(*spec);
  bytes = {};
  if (spec->is_for_plugin) supervise_plugin_task(std::move(*spec));
  const int code = Supervisor(std::move(*spec)).run();
  // Skip exit handlers, because the agent's state was never initialized in this process.
  ::_exit(code);
}

}  // namespace io_real::host
