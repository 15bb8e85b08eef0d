#include "io-real/host/supervisor/task_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>
#include <vector>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/supervisor/own_resolver.hpp"
#include "io-real/host/supervisor/task_command.hpp"
#include "io-real/host/supervisor/task_root.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/privileges.hpp"

namespace io_real::host {
namespace {

// The wire format of a message. It is smaller than PIPE_BUF, so writes are atomic.
struct Sent {
  int error = 0;
  bool failed = false;
  char what[500] = "";
};

class Child {
 public:
  Child(const SupervisorSpec& spec, Fd words) : spec_(spec), words_(std::move(words)) {}

  [[noreturn]] void fail(const std::string& what) {
    say({.error = errno, .failed = true, .what = what});
    ::_exit(127);
  }
  void warn(const std::string& what) const { say({.error = 0, .failed = false, .what = what}); }
  void take_output(const Fd& output, const Fd& errors) const;
  void take_network();
  void take_root();
  void take_user();
  void tie_to_supervisor() const;
  [[noreturn]] void execute();

 private:
  void say(const ChildMessage& word) const;

  const SupervisorSpec& spec_;
  std::string command_ = spec_.command;
  Fd words_;
};

void Child::say(const ChildMessage& word) const {
  Sent sent{.error = word.error, .failed = word.failed};
  word.what.copy(sent.what, sizeof sent.what - 1);
  write_all(words_.get(), {reinterpret_cast<const char*>(&sent), sizeof sent});
}

void Child::take_output(const Fd& output, const Fd& errors) const {
  const Fd null(::open("/dev/null", O_RDWR | O_CLOEXEC));
  ::dup2(null.get(), STDIN_FILENO);
  ::dup2(output ? output.get() : null.get(), STDOUT_FILENO);
  ::dup2(errors ? errors.get() : null.get(), STDERR_FILENO);
  // Let the task's user reopen /dev/stdout.
  for (const Fd* each : {&output, &errors})
    if (*each && spec_.user) [[maybe_unused]]
      const int done = ::fchown(each->get(), static_cast<uid_t>(spec_.user->uid), static_cast<gid_t>(spec_.user->gid));
}

// Must run before the root is set up, because /sys shows the network devices of the process that mounted it.
void Child::take_network() {
  if (!spec_.network_namespace.empty()) {
    const Fd network(::open(spec_.network_namespace.c_str(), O_RDONLY | O_CLOEXEC));
    if (!network || ::setns(network.get(), CLONE_NEWNET) != 0)
      fail("join network namespace " + spec_.network_namespace);
  }
  if (spec_.hostname.empty()) return;
  if (::unshare(CLONE_NEWUTS) != 0 || ::sethostname(spec_.hostname.data(), spec_.hostname.size()) != 0)
    fail("set hostname " + spec_.hostname);
}

void Child::take_root() {
  if (!spec_.resolv_conf.empty() && !use_own_resolver(spec_.resolv_conf)) {
    if (may_pass(errno)) fail("mount /etc/resolv.conf");
    warn(errno_text("The task uses the host's name servers: mount /etc/resolv.conf", errno));
  }
  if (!spec_.isolation) return;
  std::vector<std::string> warnings;
  if (const auto failed = enter_task_root(*spec_.isolation, spec_.user, warnings); !failed.empty()) fail(failed);
  for (const auto& warning : warnings) warn(warning);
  command_ = find_command_in_root(spec_.command);
  if (command_.empty() && errno != 0) fail("open " + spec_.command);
  if (command_.empty()) fail("file " + spec_.command + " not found under path");
}

void Child::take_user() {
  if (spec_.isolation) {
    if (!become_confined_user(spec_.user.value_or(TaskUser{}), spec_.isolation->capabilities)) fail("setuid");
  } else if (spec_.user && !become_user(*spec_.user)) {
    fail("setuid");
  }
  const bool entered = spec_.isolation ? enter_folder_in_root(spec_.directory) : ::chdir(spec_.directory.c_str()) == 0;
  if (!entered) fail("chdir " + spec_.directory);
}

// Makes the kernel kill the task if its supervisor dies, because nothing could then report the task's exit. Call this
// after changing the user, because that change clears the parent-death signal.
void Child::tie_to_supervisor() const {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  pollfd supervisor{.fd = words_.get(), .events = 0, .revents = 0};
  if (::poll(&supervisor, 1, 0) != 0) ::_exit(127);  // the supervisor is already dead
}

// Sets the soft limit on open files. The agent's raised limit would break programs that use select(), which supports
// only descriptors below 1024. The task can raise the limit itself.
void limit_open_files(std::uint64_t count) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = std::min<rlim_t>(count, limit.rlim_max);
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

std::vector<char*> pointers(std::vector<std::string>& texts) {
  std::vector<char*> list;
  list.reserve(texts.size() + 1);
  for (auto& text : texts) list.push_back(text.data());
  list.push_back(nullptr);
  return list;
}

// Resets every signal to its default action with raw system calls. posix_spawn leaves the C library's two internal
// signals ignored, and the library's wrappers refuse to change them.
void reset_signal_handlers() {
  constexpr std::size_t mask_bytes = NSIG / 8;
  const char by_default[64] = {};  // a zeroed kernel sigaction struct
  for (int signal = 1; signal < NSIG; ++signal) ::syscall(SYS_rt_sigaction, signal, by_default, nullptr, mask_bytes);
}

// The kernel also reports ENOENT if the file exists and its interpreter does not. Returns what to add to that error.
std::string missing_interpreter(const std::string& command) {
  const Fd file(::open(command.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  std::string head(128, '\0');
  const ssize_t size = file ? ::read(file.get(), head.data(), head.size()) : -1;
  if (size < 2) return "";
  head.resize(std::min(static_cast<std::size_t>(size), head.find('\n')));
  if (!head.starts_with("#!")) return ": the file exists, but its dynamic loader cannot be started";
  head.erase(0, head.find_first_not_of(" \t", 2));
  head.resize(std::min(head.size(), head.find_first_of(" \t")));
  if (!head.ends_with('\r')) return ": the script exists, but its interpreter \"" + head + "\" cannot be started";
  head.pop_back();
  return ": the script has Windows line endings (CRLF), so it asks for the interpreter \"" + head + "\\r\"";
}

void Child::execute() {
  std::vector<std::string> argv{command_};
  argv.insert(argv.end(), spec_.args.begin(), spec_.args.end());
  execute_file(command_, std::move(argv), spec_.env);
  const int error = errno;
  const std::string what = "fork/exec " + spec_.command + (error == ENOENT ? missing_interpreter(command_) : "");
  errno = error;
  fail(what);
}

}  // namespace

bool open_pipe(Pipe& pipe) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return false;
  pipe.read.reset(ends[0]);
  pipe.write.reset(ends[1]);
  return true;
}

std::optional<ChildMessage> read_child_message(const Fd& words) {
  Sent sent;
  ssize_t count = 0;
  do count = ::read(words.get(), &sent, sizeof sent);
  while (count < 0 && errno == EINTR);
  if (count != static_cast<ssize_t>(sizeof sent)) return std::nullopt;
  return ChildMessage{sent.error, sent.failed, sent.what};
}

void execute_file(const std::string& path, std::vector<std::string> argv, std::vector<std::string> env) {
  reset_signal_handlers();
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::execve(path.c_str(), pointers(argv).data(), pointers(env).data());
}

void become_task(const SupervisorSpec& spec, const std::string& cgroup, ChildPipes& pipes) {
  pipes.gate.write.reset();
  pipes.words.read.reset();
  Child child(spec, std::move(pipes.words.write));
  ::setpgid(0, 0);
  if (!cgroup.empty() && !join_cgroup(cgroup))
    child.warn(errno_text("The task is not in its control group: write " + cgroup + "/cgroup.procs", errno));
  char go[2];
  if (::read(pipes.gate.read.get(), go, sizeof go) <= 0) ::_exit(127);
  child.take_output(pipes.output, pipes.errors);
  // Do not inherit the agent's oom_score_adj, which could exempt the task from OOM kills. An unprivileged agent cannot
  // lower the value, even to 0.
  if (!write_control("/proc/self/oom_score_adj", std::to_string(spec.oom_score_adj)) &&
      (spec.oom_score_adj != 0 || may_pass(errno)))
    child.warn(errno_text("Failed to set the task's oom_score_adj", errno));
  child.take_network();
  child.take_root();
  if (spec.open_files != 0) limit_open_files(spec.open_files);
  child.take_user();
  child.tie_to_supervisor();
  child.execute();
}

}  // namespace io_real::host
