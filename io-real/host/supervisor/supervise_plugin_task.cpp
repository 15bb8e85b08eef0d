#include "io-real/host/supervisor/supervise_plugin_task.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <utility>
#include <vector>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/supervisor/record_watch.hpp"
#include "io-real/host/supervisor/task_output.hpp"
#include "io-real/host/supervisor/task_root.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

// Opens the FIFO, and first replaces anything else that a task has put there, because the plugin would write to it as
// root. An existing FIFO is kept, because the task may have it open. Opening it for writing too prevents end-of-file
// between two writers.
Fd open_log_fifo(const Folder& logs, const std::string& name) {
  const auto is_fifo = [](const struct stat& status) { return S_ISFIFO(status.st_mode) && status.st_nlink == 1; };
  struct stat status{};
  const bool exists = ::fstatat(logs.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0;
  if (!exists && errno != ENOENT) return {};
  if ((!exists || !is_fifo(status)) && (!logs.remove(name) || ::mkfifoat(logs.get(), name.c_str(), 0600) != 0))
    return {};
  Fd fifo(::openat(logs.get(), name.c_str(), O_RDWR | O_NONBLOCK | O_NOFOLLOW | O_NOCTTY | O_CLOEXEC));
  if (!fifo || ::fstat(fifo.get(), &status) != 0) return {};
  return is_fifo(status) ? std::move(fifo) : (errno = EEXIST, Fd());
}

class PluginTaskSupervisor {
 public:
  explicit PluginTaskSupervisor(SupervisorSpec spec) : spec_(std::move(spec)) {}

  int run() {
    StartReport report;
    report.failed = start(report.warnings);
    if (!report.failed.empty()) report.error = errno;
    write_all(STDOUT_FILENO, format_report(report));
    if (!report.failed.empty()) return 1;
    ::dup2(STDERR_FILENO, STDIN_FILENO);  // /dev/null
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    spec_.isolation.reset();
    ::malloc_trim(0);
    watch();
    end();
    return 0;
  }

 private:
  static constexpr int exit_look_ms = 20;
  static constexpr std::int64_t kill_timeout_ms = 5000;

  // Returns the step that failed and sets errno, or returns "".
  std::string start(std::vector<std::string>& warnings) {
    ::prctl(PR_SET_NAME, "nomad-supervise");
    sigset_t heard;
    ::sigemptyset(&heard);
    ::sigaddset(&heard, SIGRTMIN);
    ShutdownWatch::add_signals(heard);
    signals_.reset(::signalfd(-1, &heard, SFD_CLOEXEC | SFD_NONBLOCK));
    if (!signals_) return "signalfd";
    if (!spec_.own_cgroup.empty() && !join_cgroup(spec_.own_cgroup))
      return errno = errno == ENOENT ? EAGAIN : errno, "join " + spec_.own_cgroup;
    if (!spec_.logs_disabled && (!open(stdout_, "stdout") || !open(stderr_, "stderr")))
      return "create a FIFO in " + spec_.log_folder;
    if (spec_.isolation)
      if (std::string failed = mount_task_root(*spec_.isolation, spec_.user, warnings); !failed.empty()) return failed;
    const auto own_start = start_ticks(::getpid());
    if (!own_start) return "read the supervisor's start time";
    TaskRecord record;
    record.boot_id = spec_.boot_id;
    record.supervisor = record.task = {::getpid(), *own_start};
    if (!spec_.cgroups.empty()) {
      record.cgroup = cgroup_ = spec_.cgroups.front();
      record.limit_groups.assign(spec_.cgroups.begin() + 1, spec_.cgroups.end());
    }
    return replace_file(spec_.record_path, format_record(record), false) ? "" : "record";
  }

  bool open(TaskOutput& output, const char* stream) {
    if (!logs_) logs_ = Folder(Fd(::open(spec_.log_folder.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)));
    if (logs_) output.pipe = open_log_fifo(logs_, log_fifo_name(spec_.log_name, stream));
    if (!output.pipe) return false;
    output.log.emplace(spec_.log_folder, spec_.log_name + '.' + stream,
                       RotatedLog::Limits{static_cast<std::uint32_t>(spec_.log_max_files), spec_.log_max_file_bytes});
    return true;
  }

  // Copies output for at most `timeout_ms`. Returns true if a signal has arrived.
  bool pump(int timeout_ms) {
    pollfd waiting[3] = {{signals_.get(), POLLIN, 0}, {stdout_.pipe.get(), POLLIN, 0}, {stderr_.pipe.get(), POLLIN, 0}};
    ::poll(waiting, 3, timeout_ms);
    if (waiting[1].revents != 0) stdout_.pump();
    if (waiting[2].revents != 0) stderr_.pump();
    return waiting[0].revents != 0;
  }

  void watch() {
    while (!is_killed_) {
      if (pump(shutdown_.is_stopping() ? exit_look_ms : RecordWatch::interval_ms)) take_signals();
      const std::int64_t now = ShutdownWatch::now();
      if (shutdown_.take_kill(now) || (shutdown_.is_stopping() && cgroup_members(cgroup_).empty())) return;
      if (!record_watch_.is_due(now)) continue;
      obey(record_watch_.look(spec_.record_path, now));
      stdout_.retry();
      stderr_.retry();
    }
  }

  void take_signals() {
    signalfd_siginfo info{};
    while (::read(signals_.get(), &info, sizeof info) == static_cast<ssize_t>(sizeof info)) {
      if (static_cast<int>(info.ssi_signo) == SIGRTMIN && info.ssi_code == SI_QUEUE) obey(info.ssi_int);
      if (const auto signal = shutdown_.hear(info, ShutdownWatch::now())) obey(*signal);
    }
  }

  // A signal goes to the task's main processes, which are those whose parent is outside the cgroup, and to the process
  // groups that they lead: a wrapper such as `unshare --fork` does not pass it on.
  void obey(int signal) {
    if (signal == SIGKILL) is_killed_ = true;
    if (signal <= 0 || signal >= NSIG || is_killed_) return;
    const std::vector<pid_t> members = cgroup_members(cgroup_);
    const auto is_main = [&](pid_t pid) {
      return std::ranges::count(members, pid) != 0 && std::ranges::count(members, parent_process(pid)) == 0;
    };
    std::vector<pid_t> targets = members;
    std::erase_if(targets, [&](pid_t pid) { return !is_main(pid) && !is_main(::getpgid(pid)); });
    for (const pid_t pid : targets) ::kill(pid, signal);
  }

  void end() {
    kill_cgroup(cgroup_);
    signals_.reset();
    const std::int64_t give_up = ShutdownWatch::now() + kill_timeout_ms;
    while (!cgroup_members(cgroup_).empty() && ShutdownWatch::now() < give_up) pump(exit_look_ms);
    for (const char* const stream : {"stdout", "stderr"})
      if (logs_) ::unlinkat(logs_.get(), log_fifo_name(spec_.log_name, stream).c_str(), 0);
    stdout_.drain();
    stderr_.drain();
    remove_cgroups(spec_.cgroups);
    stdout_.close();
    stderr_.close();
  }

  SupervisorSpec spec_;
  ShutdownWatch shutdown_{spec_.stop, !spec_.own_cgroup.empty()};
  RecordWatch record_watch_;
  std::string cgroup_;
  Fd signals_;
  Folder logs_;
  TaskOutput stdout_;
  TaskOutput stderr_;
  bool is_killed_ = false;
};

}  // namespace

void supervise_plugin_task(SupervisorSpec spec) { ::_exit(PluginTaskSupervisor(std::move(spec)).run()); }

}  // namespace io_real::host
