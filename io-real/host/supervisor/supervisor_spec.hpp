// The complete configuration that the agent passes to a supervisor at startup.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/world/host.hpp"
#include "io-real/host/cgroups/limits.hpp"
#include "io-real/host/supervisor/shutdown_watch.hpp"

namespace io_real::host {

/// Identifies a process even if its PID is reused.
struct ProcessName {
  std::int64_t pid = 0;
  std::uint64_t start_ticks = 0;
  friend bool operator==(const ProcessName&, const ProcessName&) = default;
};

/// The user that the task runs as.
struct TaskUser {
  std::uint64_t uid = 0;
  std::uint64_t gid = 0;
  std::vector<std::uint64_t> groups;
  friend bool operator==(const TaskUser&, const TaskUser&) = default;
};

/// A host file or directory and its path inside the task.
struct HostPath {
  std::string source;
  std::string target;
  friend bool operator==(const HostPath&, const HostPath&) = default;
};

/// The root directory and namespaces of an isolated task (task_root.hpp).
struct IsolationSpec {
  std::string task_dir;              // mounted as the task's root directory
  std::string shared_dir;            // mounted at /alloc inside the task
  std::vector<HostPath> host_paths;  // sorted so that parent directories come first
  std::vector<core::world::TaskMount> mounts;
  std::vector<std::uint64_t> capabilities;  // numbers of the allowed capabilities
  bool host_pid = false;
  bool host_ipc = false;
  std::vector<HostPath> devices{};  // device nodes beyond the standard ones
};

struct SupervisorSpec {
  std::string command;            // path of the executable; unresolved if `isolation` is set
  std::vector<std::string> args;  // without argv[0]
  std::vector<std::string> env;   // "NAME=value"
  std::string directory;          // the task's working directory
  std::string record_path;
  std::string boot_id;
  std::vector<std::string> cgroups;  // candidate cgroup paths, in order of preference
  std::vector<ControlGroup> limits;
  bool may_lack_limits = false;  // suppresses the warning if no cgroup is available
  std::string own_cgroup;        // the cgroup that the supervisor itself joins, if any
  StopSpec stop;
  // if set, start no task and act as the guardian of the named supervisor (guardian.hpp)
  std::optional<ProcessName> guards;
  std::int64_t oom_score_adj = 0;
  std::uint64_t open_files = 0;  // the task's soft RLIMIT_NOFILE; if 0, the task inherits the agent's limit
  std::optional<TaskUser> user;  // defaults to the agent's user
  std::optional<IsolationSpec> isolation;
  std::string network_namespace;  // a path, or empty for the host network
  std::string hostname;           // if empty, the task keeps the host's name

  bool logs_disabled = false;
  std::string log_folder;
  std::string log_name;  // "<task>", to which ".stdout.N" and ".stderr.N" are added
  std::uint64_t log_max_files = 0;
  std::uint64_t log_max_file_bytes = 0;
  std::string resolv_conf{};         // for a task without `isolation`: the file to use instead of the host's
  bool is_for_plugin = false;        // start no task (supervise_plugin_task.hpp)
  bool is_record_temporary = false;  // the task's exit need not be synced
};

inline constexpr std::size_t max_spec_bytes = 8 * 1024 * 1024;  // four times execve's default size limit

std::string encode_spec(const SupervisorSpec& spec);
/// Returns nullopt unless the bytes contain exactly one spec.
std::optional<SupervisorSpec> decode_spec(std::string_view bytes);

/// The result of starting the task, which the supervisor sends once.
struct StartReport {
  std::int64_t pid = 0;
  std::uint64_t start_ticks = 0;
  std::string failed;                 // the failed step, such as "fork"; empty on success
  std::int64_t error = 0;             // errno, or 0 if `failed` is the complete message
  std::vector<std::string> warnings;  // settings that could not be applied
};
std::string format_report(const StartReport& report);
std::optional<StartReport> parse_report(std::string_view text);
/// Reads the report from a pipe that is readable.
std::optional<StartReport> read_start_report(int pipe);

BOOST_DESCRIBE_STRUCT(ProcessName, (), (pid, start_ticks))
BOOST_DESCRIBE_STRUCT(TaskUser, (), (uid, gid, groups))
BOOST_DESCRIBE_STRUCT(HostPath, (), (source, target))
BOOST_DESCRIBE_STRUCT(IsolationSpec, (),
                      (task_dir, shared_dir, host_paths, mounts, capabilities, host_pid, host_ipc, devices))
BOOST_DESCRIBE_STRUCT(SupervisorSpec, (),
                      (command, args, env, directory, record_path, boot_id, cgroups, limits, may_lack_limits,
                       own_cgroup, stop, guards, oom_score_adj, open_files, user, isolation, network_namespace,
                       hostname, logs_disabled, log_folder, log_name, log_max_files, log_max_file_bytes, resolv_conf,
                       is_for_plugin, is_record_temporary))
BOOST_DESCRIBE_STRUCT(StartReport, (), (pid, start_ticks, failed, error, warnings))

}  // namespace io_real::host
