#include "io-real/host/cgroups/task_scope.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <utility>
#include <vector>

#include "io-real/host/programs/program.hpp"
#include "io-real/host/supervisor/task_process.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"

namespace io_real::host {
namespace {

constexpr int systemd_timeout_ms = 60'000;
constexpr int state_timeout_ms = 1000;
constexpr std::chrono::seconds between_tries{10};
constexpr std::string_view slice_suffix = ".slice";
constexpr std::string_view is_holding = "holding\n";
const std::vector<std::string> holder_command{"/bin/sh", "-c", "trap exit CONT; echo holding; read -r line"};

struct Spawned {
  pid_t pid = 0;
  Fd process;
  Fd input;
  std::string said;  // what the process printed, up to and including `is_holding`
};

// Starts the command and waits until it prints `is_holding`, exits or times out. The command runs through a shell,
// which looks the program up in PATH and sets argv[0].
std::expected<Spawned, std::string> run_until_holding(std::vector<std::string> command,
                                                      int timeout_ms = systemd_timeout_ms) {
  command.insert(command.begin(), {"-c", R"(exec "$@")", "sh"});
  Pipe input;
  Pipe output;
  if (!open_pipe(input) || !open_pipe(output)) return std::unexpected(errno_text("pipe", errno));
  Spawned out;
  {
    const Fd reads = lifted(std::move(input.read));
    const Fd writes = lifted(std::move(output.write));
    if (!reads || !writes) return std::unexpected(errno_text("pipe", errno));
    const int error = spawn_program("/bin/sh", std::move(command), {reads.get(), writes.get(), writes.get()}, out.pid,
                                    HelperSignals::taken);
    if (error != 0) return std::unexpected(errno_text("fork/exec /bin/sh", error));
  }
  out.process = open_child(out.pid);
  out.input = std::move(input.write);
  pollfd readable{.fd = output.read.get(), .events = POLLIN, .revents = 0};
  char bytes[512];
  while (out.process && !out.said.ends_with(is_holding)) {
    const int ready = ::poll(&readable, 1, timeout_ms);
    if (ready < 0 && errno == EINTR) continue;
    const auto count = ready > 0 ? ::read(readable.fd, bytes, sizeof bytes) : 0;
    if (count <= 0) break;
    out.said.append(bytes, static_cast<std::size_t>(count));
  }
  return out;
}

void end_spawned(const Spawned& spawned) {
  ::kill(spawned.pid, SIGKILL);
  wait_for_program(spawned.pid);
}

bool is_active(const std::string& unit) {
  const auto asked = run_until_holding({"systemctl", "is-active", unit});
  if (asked) end_spawned(*asked);
  return asked && asked->said == "active\n";
}

// systemd nests "a-b.slice" inside "a.slice".
std::string path_of_slice(const std::string& slice) {
  std::string path;
  for (auto dash = slice.find('-'); dash != std::string::npos; dash = slice.find('-', dash + 1))
    path += slice.substr(0, dash) + std::string(slice_suffix) + '/';
  return path + slice;
}

// Returns the systemd units that may run the agent. Both packaged units are always included, because the scope may
// outlive a switch from one unit to the other.
std::string agent_units() {
  const std::string own = std::filesystem::path(read_line("/proc/self/cgroup")).filename();
  return "nomad.service nomad-client.service" + (own.ends_with(".service") ? ' ' + own : "");
}

}  // namespace

bool has_systemd() { return ::access("/run/systemd/system", F_OK) == 0; }

// systemd is "stopping" from the moment that shutdown.target is queued, which is before it stops any unit.
bool is_shutting_down() {
  if (!has_systemd()) return false;
  const auto asked = run_until_holding({"systemctl", "is-system-running"}, state_timeout_ms);
  if (asked) end_spawned(*asked);
  return asked && asked->said == "stopping\n";
}

TaskScope::TaskScope(Config config) : config_(std::move(config)) {
  const std::string slice = config_.cgroup_parent.empty() ? "nomad.slice" : config_.cgroup_parent;
  const bool is_v2 = !config_.mounts.unified.empty() && config_.mounts.controllers.empty();
  if (!config_.may_ask_systemd || !is_v2 || ::geteuid() != 0 || !has_systemd()) return;
  if (!slice.ends_with(slice_suffix) || slice.contains('/')) return;  // a cgroup managed by the operator
  slice_ = slice;
  slice_path_ = path_of_slice(slice);
  unit_ = slice.substr(0, slice.size() - slice_suffix.size()) + "-tasks.scope";
  supervisors_ = config_.mounts.unified + '/' + slice_path_ + '/' + unit_ + "/supervisors";
}

TaskScope::Place TaskScope::place() {
  if (slice_.empty()) return {config_.cgroup_parent, "", ""};
  const std::lock_guard lock(mutex_);
  if (holder_.process && wait_for_end(holder_.process, 0)) {
    reap(holder_.process);
    holder_ = {};
  }
  if (!holder_.process && std::chrono::steady_clock::now() >= next_try_) {
    if (auto held = hold()) {
      holder_ = std::move(*held);
    } else {
      error_ = std::move(held.error());
      next_try_ = std::chrono::steady_clock::now() + between_tries;
    }
  }
  if (holder_.process) return {slice_path_ + '/' + unit_, supervisors_, ""};
  // Without the scope, put the tasks in an intermediate "tasks" cgroup. It enables the controllers for its children, so
  // the kernel does not let systemd disable them in the slice.
  return {slice_path_ + "/tasks", "",
          "The task will not receive its kill_signal at host shutdown, because systemd did not start " + unit_ + ": " +
              error_};
}

// Joins the scope or creates it. Joining is tried again at the end, because the scope may stop, or another agent may
// create it, between any two steps.
std::expected<TaskScope::Holder, std::string> TaskScope::hold() const {
  if (auto joined = join()) return joined;
  auto created = create();
  if (created) return created;
  auto joined = join();
  return joined ? std::move(joined) : std::move(created);
}

std::expected<TaskScope::Holder, std::string> TaskScope::join() const {
  if (::access(supervisors_.c_str(), F_OK) != 0) return std::unexpected(errno_text(supervisors_, errno));
  auto shell = run_until_holding(holder_command);
  if (!shell) return std::unexpected(shell.error());
  if (shell->said == is_holding && join_cgroup(supervisors_, shell->pid) && is_active(unit_))
    return Holder{std::move(shell->process), std::move(shell->input)};
  end_spawned(*shell);
  return std::unexpected(unit_ + " is not active");
}

std::expected<TaskScope::Holder, std::string> TaskScope::create() const {
  // Remove the cgroup of an inactive scope first. It may still have controllers enabled for its children, and the
  // kernel does not allow processes in such a cgroup.
  const std::filesystem::path scope = std::filesystem::path(supervisors_).parent_path();
  if (::access(scope.c_str(), F_OK) == 0 && !is_active(unit_)) {
    for (const auto& group : paths_in(scope)) ::rmdir(group.c_str());
    ::rmdir(scope.c_str());
  }
  std::vector<std::string> command{"systemd-run",
                                   "--scope",
                                   "--quiet",
                                   "--collect",
                                   "--unit=" + unit_,
                                   "--slice=" + slice_,
                                   "--description=Nomad tasks",
                                   "--property=Delegate=yes",
                                   "--property=TasksMax=infinity",
                                   "--property=KillSignal=SIGCONT",
                                   "--property=TimeoutStopSec=" + std::to_string(config_.stop_timeout.count()),
                                   "--property=After=basic.target network.target",
                                   "--property=Before=" + agent_units()};
  command.insert(command.end(), holder_command.begin(), holder_command.end());
  auto shell = run_until_holding(std::move(command));
  if (!shell) return std::unexpected(shell.error());
  std::string error;
  if (!shell->said.ends_with(is_holding))
    error = shell->said.empty() ? "systemd-run did not respond" : shell->said.substr(0, shell->said.find('\n'));
  else if ((::mkdir(supervisors_.c_str(), 0755) != 0 && errno != EEXIST) || !join_cgroup(supervisors_, shell->pid))
    error = errno_text(supervisors_, errno);
  if (error.empty()) return Holder{std::move(shell->process), std::move(shell->input)};
  end_spawned(*shell);
  return std::unexpected(std::move(error));
}

}  // namespace io_real::host
