#include "io-real/host/tasks/launch.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/world/signals.hpp"
#include "io-real/host/alloc/alloc_access.hpp"
#include "io-real/host/cgroups/limits.hpp"
#include "io-real/host/supervisor/supervise.hpp"
#include "io-real/host/supervisor/supervisor_program.hpp"
#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/supervisor/task_command.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/privileges.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/host/system/users.hpp"
#include "io-real/host/tasks/recover.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;
using core::world::StartTask;
using Env = std::map<std::string, std::string>;

constexpr std::string_view failed_to_launch = "failed to launch command with executor: ";
constexpr const char* default_path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

std::unexpected<LaunchError> refuse(std::string text, bool recoverable = false) {
  return std::unexpected(LaunchError{std::string(failed_to_launch) + std::move(text), recoverable});
}

// Returns true if the path exists and is not a directory. Otherwise returns false and sets errno.
bool is_file(const fs::path& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 && (!S_ISDIR(status.st_mode) || (errno = EISDIR, false));
}
bool is_executable_file(const fs::path& path) { return is_file(path) && ::access(path.c_str(), X_OK) == 0; }

}  // namespace

std::optional<std::string> find_program(const std::string& command, std::string_view path) {
  if (command.find('/') != std::string::npos) return command;
  while (true) {
    const auto colon = path.find(':');
    const auto folder = path.substr(0, colon);
    // As in Go, and unlike in a shell, an empty entry does not mean the working directory.
    if (!folder.empty())
      if (const auto candidate = fs::path(folder) / command; is_executable_file(candidate)) return candidate.string();
    if (colon == std::string_view::npos) return std::nullopt;
    path.remove_prefix(colon + 1);
  }
}

namespace {

// The task can swap symlinks at any time, so change the mode through a descriptor opened beneath its directory.
std::expected<std::string, LaunchError> made_executable(const fs::path& task_dir, const fs::path& path) {
  const Fd file = Folder::at(task_dir).open_to_read(path.lexically_relative(task_dir));
  if ((!file || !make_executable(file)) && may_pass(errno))
    return refuse(errno_text("chmod " + path.string(), errno), true);
  return path.string();
}

// Returns the host file that provides /etc/passwd in the task's root, if any. The task's modified copy is not used,
// because the task could change its own UID there.
std::string own_passwd(const StartTask& start) {
  if (!start.isolation) return "";
  for (const auto& [source, target] : start.isolation->root)
    if (source != target && (target == "/etc" || target == "/etc/passwd"))
      return target == "/etc" ? source + "/passwd" : source;
  return "";
}

std::expected<void, LaunchError> check_ids(const StartTask& start, const TaskUser& ids) {
  const std::string id = find_denied_id(ids, start.denied_uids, start.denied_gids);
  if (id.empty()) return {};
  return std::unexpected(LaunchError{"failed host user validation: running as " + id + " is disallowed", false});
}

TaskUser ids_of_the_agent() {
  std::vector<gid_t> groups(static_cast<std::size_t>(std::max(0, ::getgroups(0, nullptr))));
  if (::getgroups(static_cast<int>(groups.size()), groups.data()) < 0) groups.clear();
  return {::geteuid(), ::getegid(), {groups.begin(), groups.end()}};
}

std::expected<void, LaunchError> set_user(const StartTask& start, const fs::path& task_dir, SupervisorSpec& spec) {
  if (start.user.empty()) return check_ids(start, ids_of_the_agent());
  const auto user = find_user(start.user, own_passwd(start));
  if (!user) return refuse(user.error().text, may_pass(user.error().error));
  if (auto allowed = check_ids(start, user->ids); !allowed) return allowed;
  if (!hand_over_secrets(task_dir, start.user, user->ids))
    return refuse(errno_text("chown " + (task_dir / "secrets").string(), errno), true);
  // No ACL entry is needed for an isolated task, which uses its own root, or for a non-root agent, which cannot switch
  // users.
  const fs::path alloc = task_dir.parent_path();
  if (!start.isolation && ::geteuid() == 0 &&
      !admit_user(alloc.parent_path(), start.key.alloc_id, static_cast<uid_t>(user->ids.uid)))
    return refuse(errno_text("chmod " + alloc.string(), errno), may_pass(errno));
  // Do not switch users if a non-isolated task runs as the agent's user, so that a non-root agent can start it.
  if (start.isolation || user->ids.uid != ::geteuid()) spec.user = user->ids;
  (start.isolation ? set_user_variables : complete_user_variables)(spec.env, *user);
  return {};
}

std::expected<IsolationSpec, LaunchError> isolate(const StartTask& start, const fs::path& alloc_dir) {
  const auto& wanted = *start.isolation;
  IsolationSpec spec = isolation_paths(alloc_dir / start.key.task, wanted.root);
  spec.mounts = start.mounts;
  for (const auto& name : wanted.capabilities) {
    const auto number = capability_number(name);
    if (!number) return refuse("unknown capability " + name);
    spec.capabilities.push_back(*number);
  }
  spec.host_pid = wanted.host_pid;
  spec.host_ipc = wanted.host_ipc;
  return spec;
}

// A device node may be missing only for a moment, as while its kernel driver is reloaded.
std::expected<void, LaunchError> add_device(const core::world::TaskDevice& device, IsolationSpec& isolation,
                                            std::vector<ControlGroup>& limits) {
  struct stat status{};
  if (::stat(device.source.c_str(), &status) != 0)
    return refuse(errno_text("device " + device.source, errno), errno == ENOENT || may_pass(errno));
  if (!S_ISCHR(status.st_mode) && !S_ISBLK(status.st_mode)) return refuse(device.source + " is not a device node");
  isolation.devices.push_back({device.source, device.target});
  allow_device(limits, fmt::format("{} {}:{} {}", S_ISBLK(status.st_mode) ? 'b' : 'c', major(status.st_rdev),
                                   minor(status.st_rdev), device.permissions));
  return {};
}

std::expected<SupervisorSpec, LaunchError> make_spec(const LaunchPad& pad, const TaskScope::Place& place,
                                                     const StartTask& start) {
  const auto alloc_dir = pad.alloc_dir / start.key.alloc_id;
  const auto task_dir = alloc_dir / start.key.task;
  Env env = start.env;
  env.try_emplace("PATH", default_path);

  SupervisorSpec spec;
  spec.args = start.args;
  for (const auto& [name, value] : env) spec.env.push_back(name + '=' + value);
  spec.directory = !start.work_dir.empty() ? start.work_dir : start.isolation ? "/" : task_dir.string();
  spec.record_path = record_path(pad.state_dir, start.key).string();
  spec.is_record_temporary = pad.is_state_temporary;
  spec.boot_id = boot_id();
  if (pad.use_cgroups) {
    spec.cgroups = cgroup_candidates(pad.cgroup_mounts, place.parent, start.key);
    spec.limits = limit_groups(pad.cgroup_mounts, place.parent, start.key, start.limits, start.isolation.has_value());
  }
  spec.may_lack_limits = !start.isolation && start.limits.memory_mb == 0 && start.limits.cores.empty();
  spec.own_cgroup = place.supervisors;
  spec.stop = stop_spec(start.stop);
  spec.oom_score_adj = start.limits.oom_score_adj;
  spec.open_files = pad.open_files;
  spec.network_namespace = start.network_namespace;
  spec.hostname = start.hostname;
  for (const core::world::TaskMount& mount : start.mounts)
    if (!start.isolation && mount.target == "/etc/resolv.conf") spec.resolv_conf = mount.source;
  spec.logs_disabled = start.logs_disabled;
  spec.log_folder = (alloc_dir / "alloc" / "logs").string();
  spec.log_name = start.key.task;
  spec.log_max_files = start.log_max_files;
  spec.log_max_file_bytes = start.log_max_file_bytes;
  if (start.isolation) {
    auto isolation = isolate(start, alloc_dir);
    if (!isolation) return std::unexpected(isolation.error());
    for (const core::world::TaskDevice& device : start.devices)
      if (auto added = add_device(device, *isolation, spec.limits); !added) return std::unexpected(added.error());
    spec.isolation = std::move(*isolation);
    spec.command = start.command;
  } else {
    auto command = find_command(start.command, task_dir, pad.path);
    if (!command) return std::unexpected(command.error());
    spec.command = std::move(*command);
  }
  if (auto user = set_user(start, task_dir, spec); !user) return std::unexpected(user.error());
  return spec;
}

}  // namespace

bool hand_over_secrets(const fs::path& task_dir, const std::string& name, const TaskUser& user) {
  const auto hand_over = [&](const Fd& what) {
    return ::fchown(what.get(), static_cast<uid_t>(user.uid), static_cast<gid_t>(user.gid)) == 0 || !may_pass(errno);
  };
  const Folder secrets = Folder::at(task_dir).exact_folder("secrets");
  if (!secrets) return !may_pass(errno);
  if (!hand_over(secrets.fd())) return false;
  const Fd token = secrets.open("vault_token", O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  struct stat status{};
  if (!token || ::fstat(token.get(), &status) != 0) return !may_pass(errno);
  if (!S_ISREG(status.st_mode) || status.st_nlink != 1) return true;
  const auto on_host = find_user(name);
  if (!on_host && may_pass(on_host.error().error)) return errno = on_host.error().error, false;
  const bool is_ours = status.st_uid == ::geteuid() || (on_host && status.st_uid == on_host->ids.uid);
  return !is_ours || hand_over(token);
}

bool make_own_folders(const fs::path& path) {
  const auto made = [&] { return ::mkdir(path.c_str(), 0700) == 0 || errno == EEXIST; };
  return made() || (errno == ENOENT && path.has_relative_path() && make_own_folders(path.parent_path()) && made());
}

IsolationSpec isolation_paths(const fs::path& task_dir, const std::map<std::string, std::string>& root) {
  IsolationSpec spec;
  spec.task_dir = task_dir.string();
  spec.shared_dir = (task_dir.parent_path() / "alloc").string();
  for (const auto& [source, target] : root) spec.host_paths.push_back({source, target});
  std::ranges::sort(spec.host_paths, {}, &HostPath::target);
  return spec;
}

std::map<std::string, std::string> shareable_env(char** env, const std::vector<std::string>& denylist) {
  Env shared;
  for (; env != nullptr && *env != nullptr; ++env) {
    const std::string_view pair = *env;
    const auto equals = pair.find('=');
    if (equals == std::string_view::npos || equals == 0) continue;
    const std::string name(pair.substr(0, equals));
    if (std::ranges::find(denylist, name) == denylist.end()) shared.emplace(name, pair.substr(equals + 1));
  }
  return shared;
}

std::expected<std::string, LaunchError> find_command(const std::string& command, const fs::path& task_dir,
                                                     std::string_view path) {
  if (command.empty()) return refuse("the task has no command");
  if (command.find('\0') != std::string::npos) return refuse("the command name contains a NUL byte");
  // Unlike in Nomad, a file in the task directory never overrides a host file that is named by an absolute path.
  // Otherwise another user with write access to that directory could replace the command, and a QEMU job could replace
  // the emulator.
  const bool is_absolute = command.front() == '/';
  if (is_absolute && is_file(command)) {
    const bool own = fs::path(command).lexically_normal().string().starts_with(task_dir.string() + '/');
    return own ? made_executable(task_dir, command) : command;
  }
  if (is_absolute && may_pass(errno)) return refuse(errno_text("stat " + command, errno), true);
  for (const std::string& place : places_of_command(command)) {
    const fs::path candidate = task_dir.string() + place;
    if (is_file(candidate)) return made_executable(task_dir, candidate);
    if (may_pass(errno)) return refuse(errno_text("stat " + candidate.string(), errno), true);
  }
  if (is_absolute) {
    const int error = ::access(command.c_str(), F_OK) == 0 ? EISDIR : errno;
    return refuse(fmt::format("exec: \"{}\": {}", command, errno_text("stat " + command, error)));
  }
  if (const auto found = find_program(command, path); found && found->front() == '/') return *found;
  return refuse(fmt::format("exec: \"{}\": executable file not found in $PATH", command));
}

std::expected<Launched, LaunchError> launch(const LaunchPad& pad, TaskScope& scope, const StartTask& start) {
  const TaskScope::Place place = scope.place();
  auto spec = make_spec(pad, place, start);
  if (!spec) return std::unexpected(spec.error());

  if (!end_leftover(spec->record_path))
    return refuse(errno_text("failed to kill the task's processes from before the agent restarted", errno), true);
  // Sync, so that a power loss cannot restore the previous run's record, whose exit would be attributed to this run.
  const fs::path records = fs::path(spec->record_path).parent_path();
  if (!sync_folder(records) && (errno != ENOENT || !make_own_folders(records)))
    return refuse(errno_text("record", errno), true);
  auto launched = launch_supervisor(pad, start.key, *spec);
  if (launched) launched->warning = place.warning;
  return launched;
}

std::expected<Launched, LaunchError> launch_supervisor(const LaunchPad& pad, const core::world::TaskKey& key,
                                                       const SupervisorSpec& spec) {
  const std::string bytes = encode_spec(spec);
  if (bytes.size() > max_spec_bytes) return refuse(errno_text("fork/exec " + spec.command, E2BIG));
  const auto refuse_for_now = [] { return refuse(errno_text("supervisor", errno), true); };
  const Fd memory = memory_file(bytes);
  int ends[2];
  if (!memory || ::pipe2(ends, O_CLOEXEC) != 0) return refuse_for_now();
  Launched launched;
  launched.report.reset(ends[0]);
  const Fd report_end = lifted(Fd(ends[1]));
  if (!report_end) return refuse_for_now();
  pid_t pid = 0;
  // The allocation ID and task name only identify the process in `ps`. The record path shows which agent owns the
  // supervisor.
  if (const int failed = spawn_supervisor(
          pad.supervisor, {supervise_argument, key.alloc_id, key.task, spec.record_path}, memory, report_end, pid);
      failed != 0)
    return refuse(errno_text("supervisor", failed), may_pass(failed));
  launched.pid = pid;
  launched.process = open_child(pid);
  if (!launched.process) {
    const auto refused = refuse_for_now();
    // The agent cannot control this supervisor. A task that it has started dies with it, and leftover processes are
    // found through the record.
    ::kill(pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
    if (!spec.is_for_plugin) end_leftover(spec.record_path);
    return refused;
  }
  return launched;
}

StopSpec stop_spec(const core::world::TaskStop& stop) {
  return {core::world::signal_number(stop.signal).value_or(SIGTERM),
          std::chrono::ceil<std::chrono::milliseconds>(stop.timeout).count()};
}

LaunchError explain(const StartReport& report) {
  const int error = static_cast<int>(report.error);
  return {std::string(failed_to_launch) + (error == 0 ? report.failed : errno_text(report.failed, error)),
          may_pass(error)};
}

}  // namespace io_real::host
