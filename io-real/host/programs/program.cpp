#include "io-real/host/programs/program.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/describe/class.hpp>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/supervisor/supervise.hpp"
#include "io-real/host/supervisor/task_command.hpp"
#include "io-real/host/supervisor/task_process.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/packed.hpp"
#include "io-real/host/system/privileges.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/host/system/users.hpp"
#include "io-real/host/tasks/launch.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {

/// The task to run a program in, as read from its record.
struct TaskPlace {
  std::int64_t pid = 0;
  std::uint64_t start_ticks = 0;
  std::vector<std::string> groups;
  std::string directory;
  std::optional<TaskUser> user;
  std::optional<std::vector<std::uint64_t>> capabilities;
};
struct ProgramSpec {
  std::string command;
  std::vector<std::string> argv;
  std::vector<std::string> env;
  std::optional<TaskPlace> inside;
  bool terminal = false;  // stdin is a terminal and becomes the controlling terminal
};
BOOST_DESCRIBE_STRUCT(TaskPlace, (), (pid, start_ticks, groups, directory, user, capabilities))
BOOST_DESCRIBE_STRUCT(ProgramSpec, (), (command, argv, env, inside, terminal))

namespace {

constexpr int program_spec_fd = 3;
constexpr int failure_fd = 4;

/// Returns the initial environment of a running process.
std::vector<std::string> environment_of(std::int64_t pid) {
  std::vector<std::string> out;
  const std::string all = read_small_file(fmt::format("/proc/{}/environ", pid), max_spec_bytes).value_or("");
  for (std::size_t from = 0; from < all.size();) {
    const auto end = std::min(all.find('\0', from), all.size());
    out.push_back(all.substr(from, end - from));
    from = end + 1;
  }
  return out;
}

std::expected<ProgramSpec, Failure> describe_program(const std::filesystem::path& state_dir, const std::string& path,
                                                     const core::world::RunProgram& program) {
  if (program.argv.empty() || program.argv.front().empty()) return std::unexpected(Failure{"the command is empty"});
  ProgramSpec spec{.command = program.argv.front(), .argv = program.argv, .env = {}, .inside = {}};
  for (const auto& [name, value] : program.env) spec.env.push_back(name + '=' + value);
  for (char** entry = environ; program.inherits_env && *entry != nullptr; ++entry)
    if (const std::string pair = *entry; !program.env.contains(pair.substr(0, pair.find('='))))
      spec.env.push_back(pair);
  if (program.inside) {
    const auto read = read_record(record_path(state_dir, *program.inside));
    if (!read)
      return std::unexpected(
          Failure{errno_text("read the task's record", read.error()), core::world::ErrorCode::no_resources});
    const std::optional<TaskRecord>& record = *read;
    if (!record || record->end || record->boot_id != boot_id())
      return std::unexpected(Failure{"the task is not running"});
    spec.inside = TaskPlace{record->task.pid, record->task.start_ticks, record->groups(), record->directory,
                            record->user,     record->capabilities};
    if (record->user) copy_user_variables(spec.env, environment_of(record->task.pid));
    if (record->capabilities) return spec;  // the command is resolved inside the task's root
  }
  const auto found = find_program(program.argv.front(), path);
  if (!found)
    return std::unexpected(Failure{"exec: \"" + program.argv.front() + "\": executable file not found in $PATH",
                                   core::world::ErrorCode::not_found});
  spec.command = *found;
  return spec;
}

std::string_view path_of(const std::vector<std::string>& env) {
  for (const std::string_view pair : env)
    if (pair.starts_with("PATH=")) return pair.substr(5);
  return "/usr/local/bin:/usr/bin:/bin";
}

// Runs in the helper process: prepares it and executes the program.
class Runner {
 public:
  explicit Runner(ProgramSpec spec) : spec_(std::move(spec)) {}
  int run() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (!agent_listens()) return 1;  // the agent exited before the parent-death signal was set
    if (!spec_.inside) execute();
    return run_inside();
  }

 private:
  [[noreturn]] static void fail(const std::string& what, int exit_code = exit_not_executed) {
    const int error = errno;
    write_all(failure_fd, errno_text(what, error));
    ::_exit(lacks_resources(error) ? exit_no_resources : exit_code);
  }
  static bool agent_listens() {
    pollfd agent{.fd = failure_fd, .events = 0, .revents = 0};
    return ::poll(&agent, 1, 0) == 0;
  }
  int run_inside();
  [[noreturn]] void execute();

  ProgramSpec spec_;
};

// Enters the task's network and UTS namespaces, which a task can have even without an isolated root.
bool enter_network(const Fd& process, std::int64_t pid) {
  for (const auto& [name, kind] : {std::pair{"net", CLONE_NEWNET}, std::pair{"uts", CLONE_NEWUTS}}) {
    std::error_code error;
    const auto link = [&](const std::string& who) {
      return std::filesystem::read_symlink("/proc/" + who + "/ns/" + name, error);
    };
    if (link(std::to_string(pid)) != link("self") && !error && ::setns(process.get(), kind) != 0) return false;
  }
  return true;
}

// Whether a task in the host's root has another /etc/resolv.conf (supervisor/own_resolver.hpp).
bool has_own_resolver(std::int64_t pid) {
  const std::string root = "/proc/" + std::to_string(pid) + "/root";
  std::error_code error;
  return ::geteuid() == 0 && std::filesystem::equivalent(root, "/", error) &&
         !std::filesystem::equivalent(root + "/etc/resolv.conf", "/etc/resolv.conf", error) && !error;
}

int Runner::run_inside() {
  const TaskPlace& task = *spec_.inside;
  const Fd process = open_process(static_cast<pid_t>(task.pid), task.start_ticks);
  if (!process) fail("the task is not running");
  for (const auto& group : task.groups) join_cgroup(group);
  if (!enter_network(process, task.pid)) fail("setns");
  if (task.capabilities) {
    // Entering a PID namespace affects only new child processes, so the program runs in a forked process.
    if (::setns(process.get(), CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWIPC | CLONE_NEWPID) != 0) fail("setns");
  } else if (has_own_resolver(task.pid) && ::setns(process.get(), CLONE_NEWNS) != 0) {
    fail("setns");
  }
  const pid_t child = ::fork();
  if (child < 0) fail("fork");
  if (child == 0) execute();
  ::close(failure_fd);
  return wait_for_program(child);
}

void Runner::execute() {
  ::fcntl(failure_fd, F_SETFD, FD_CLOEXEC);
  if (spec_.terminal && (::setsid() < 0 || ::ioctl(STDIN_FILENO, TIOCSCTTY, 0) != 0)) fail("terminal");
  ::close(program_spec_fd);
  if (const auto& task = spec_.inside) {
    const TaskUser agent{::geteuid(), ::getegid(), {}};
    if (task->capabilities ? !become_confined_user(task->user.value_or(agent), *task->capabilities)
                           : task->user && !become_user(*task->user))
      fail("setuid");
    const bool entered =
        task->capabilities ? enter_folder_in_root(task->directory) : ::chdir(task->directory.c_str()) == 0;
    if (!entered) fail("chdir " + task->directory);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  }
  // For an isolated task, resolve the command inside its root.
  const bool confined = spec_.inside && spec_.inside->capabilities;
  const auto command = confined ? find_program(spec_.command, path_of(spec_.env)) : std::optional(spec_.command);
  errno = ENOENT;
  if (command) execute_file(*command, spec_.argv, spec_.env);
  fail("exec: \"" + spec_.command + '"', errno == ENOENT ? exit_not_found : exit_not_executed);
}

// A program's stdin, stdout and stderr.
struct ProgramEnds {
  int input = -1;
  Fd output;
  Fd errors;
};
struct Helper {
  pid_t pid = 0;
  Fd process;
  Fd failure;
};

// The helper is the agent's own program, so whatever keeps it from starting says nothing about the command.
Failure cannot_fork(int error) { return {errno_text("fork", error), core::world::ErrorCode::no_resources}; }

std::expected<Helper, Failure> begin_program(const ProgramSpec& spec, ProgramEnds ends) {
  const Fd spec_file = memory_file(pack(spec));
  Pipe failure;
  if (!spec_file || !open_pipe(failure)) return std::unexpected(errno_failure("pipe", errno));
  const Fd output_end = lifted(std::move(ends.output));
  const Fd errors_end = lifted(std::move(ends.errors));
  const Fd failure_end = lifted(std::move(failure.write));
  if (!output_end || !errors_end || !failure_end) return std::unexpected(errno_failure("pipe", errno));
  Helper helper;
  if (const int error = spawn_helper(
          {supervise_argument, program_argument},
          {ends.input, output_end.get(), errors_end.get(), spec_file.get(), failure_end.get()}, helper.pid);
      error != 0)
    return std::unexpected(cannot_fork(error));
  helper.process = open_child(helper.pid);
  helper.failure = std::move(failure.read);
  if (!helper.process) {
    const auto why = cannot_fork(errno);
    kill_program(helper.pid);
    wait_for_program(helper.pid);
    return std::unexpected(why);
  }
  ::fcntl(helper.failure.get(), F_SETFL, O_NONBLOCK);
  return helper;
}

std::expected<StartedSession, std::string> begin_with_pipes(const ProgramSpec& spec) {
  Pipe input;
  Pipe output;
  Pipe errors;
  if (!open_pipe(input) || !open_pipe(output) || !open_pipe(errors)) return std::unexpected(errno_text("pipe", errno));
  const Fd input_end = lifted(std::move(input.read));
  if (!input_end) return std::unexpected(errno_text("pipe", errno));
  auto helper = begin_program(spec, {input_end.get(), std::move(output.write), std::move(errors.write)});
  if (!helper) return std::unexpected(helper.error().text);
  StartedSession started{helper->pid,
                         std::move(helper->process),
                         std::move(input.write),
                         std::move(output.read),
                         std::move(errors.read),
                         std::move(helper->failure)};
  for (const Fd* end : {&started.input, &started.output, &started.errors}) ::fcntl(end->get(), F_SETFL, O_NONBLOCK);
  return started;
}

constexpr int terminal_flags = O_RDWR | O_NOCTTY | O_CLOEXEC;

// Opens a PTY master. For an isolated task, uses the task's own /dev/pts, so that the terminal has a path inside the
// task. Falls back to a host terminal if a volume hides that directory.
Fd open_terminal_master(const TaskPlace& task) {
  if (!task.capabilities) return Fd(::posix_openpt(terminal_flags));
  const Folder root = Folder::at(fmt::format("/proc/{}/root", task.pid));
  const bool is_task = root && open_process(static_cast<pid_t>(task.pid), task.start_ticks);
  const Fd own = is_task ? root.open_exact("dev/pts/ptmx") : Fd();
  struct statfs system{};
  if ((!own || ::fstatfs(own.get(), &system) != 0) && may_pass(errno)) return {};
  return Fd(system.f_type == DEVPTS_SUPER_MAGIC ? ::open(link_to(own).c_str(), terminal_flags)
                                                : ::posix_openpt(terminal_flags));
}

std::expected<StartedSession, std::string> begin_in_terminal(const ProgramSpec& spec) {
  const auto failed = [] { return std::unexpected(errno_text("open a terminal", errno)); };
  Fd other_end = open_terminal_master(*spec.inside);
  if (!other_end || ::unlockpt(other_end.get()) != 0) return failed();
  const Fd terminal = lifted(Fd(::ioctl(other_end.get(), TIOCGPTPEER, terminal_flags)));
  if (!terminal) return failed();
  // Make the task's user the owner of the terminal, because programs such as `screen` reopen it by path.
  if (const auto& user = spec.inside->user;
      user && ::fchown(terminal.get(), static_cast<uid_t>(user->uid), static_cast<gid_t>(-1)) != 0 && may_pass(errno))
    return failed();
  const auto again = [&] { return Fd(::fcntl(terminal.get(), F_DUPFD_CLOEXEC, 0)); };
  auto helper = begin_program(spec, {terminal.get(), again(), again()});
  if (!helper) return std::unexpected(helper.error().text);
  Fd output(::fcntl(other_end.get(), F_DUPFD_CLOEXEC, 0));
  if (!output) return failed();
  ::fcntl(other_end.get(), F_SETFL, O_NONBLOCK);  // affects both descriptors, which share one open file
  return StartedSession{helper->pid, std::move(helper->process), std::move(other_end), std::move(output),
                        {},          std::move(helper->failure)};
}

}  // namespace

std::expected<StartedProgram, Failure> start_program(const std::filesystem::path& state_dir, const std::string& path,
                                                     const core::world::RunProgram& program) {
  const auto spec = describe_program(state_dir, path, program);
  if (!spec) return std::unexpected(spec.error());
  const Fd input = memory_file(program.input);
  Pipe output;
  Pipe errors;
  if (!input || !open_pipe(output) || !open_pipe(errors)) return std::unexpected(errno_failure("pipe", errno));
  auto helper = begin_program(*spec, {input.get(), std::move(output.write), std::move(errors.write)});
  if (!helper) return std::unexpected(helper.error());
  StartedProgram started{helper->pid, std::move(helper->process), std::move(output.read), std::move(errors.read),
                         std::move(helper->failure)};
  for (const Fd* end : {&started.output, &started.errors}) ::fcntl(end->get(), F_SETFL, O_NONBLOCK);
  return started;
}

std::expected<StartedSession, std::string> start_session(const std::filesystem::path& state_dir,
                                                         const core::world::OpenSession& session) {
  const char* const path = ::getenv("PATH");
  auto spec =
      describe_program(state_dir, path == nullptr ? "" : path, {.argv = session.argv, .inside = session.inside});
  if (!spec) return std::unexpected(spec.error().text);
  spec->env = environment_of(spec->inside->pid);
  for (const auto& [name, value] : session.env) spec->env.push_back(name + '=' + value);
  spec->terminal = session.tty;
  return session.tty ? begin_in_terminal(*spec) : begin_with_pipes(*spec);
}

void kill_program(pid_t pid) {
  ::kill(-pid, SIGKILL);
  ::kill(pid, SIGKILL);
}

int wait_for_program(pid_t pid) {
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

int program_main() {
  const auto bytes = read_small_file("/proc/self/fd/" + std::to_string(program_spec_fd), max_spec_bytes);
  auto spec = unpack<ProgramSpec>(bytes.value_or(""));
  if (!spec) return 2;
  return Runner(std::move(*spec)).run();
}

}  // namespace io_real::host
