// What the agent tells a supervisor: all it needs, so that it never has to ask again.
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

/// A process, told apart from a later one with the same number.
struct ProcessName {
  std::int64_t pid = 0;
  std::uint64_t start_ticks = 0;
  friend bool operator==(const ProcessName&, const ProcessName&) = default;
};

/// Who the task runs as.
struct TaskUser {
  std::uint64_t uid = 0;
  std::uint64_t gid = 0;
  std::vector<std::uint64_t> groups;
  friend bool operator==(const TaskUser&, const TaskUser&) = default;
};

/// A folder or file of the host and where the task finds it.
struct HostPath {
  std::string source;
  std::string target;
  friend bool operator==(const HostPath&, const HostPath&) = default;
};

/// The root folder and the namespaces of a task that has its own (task_root.hpp).
struct IsolationSpec {
  std::string task_dir;              // becomes the root
  std::string shared_dir;            // becomes /alloc
  std::vector<HostPath> host_paths;  // folders before what lies in them
  std::vector<core::world::TaskMount> mounts;
  std::vector<std::uint64_t> capabilities;  // by number: all it may have
  bool host_pid = false;
  bool host_ipc = false;
};

struct SupervisorSpec {
  std::string command;            // path of the file to execute; with `isolation` as the job has it
  std::vector<std::string> args;  // without its name
  std::vector<std::string> env;   // "NAME=value"
  std::string directory;          // the task's working directory
  std::string record_path;
  std::string boot_id;
  std::vector<std::string> cgroups;  // folders to try, best first
  std::vector<ControlGroup> limits;
  bool may_lack_limits = false;  // on a host that gives it no group at all, that is no warning
  std::string own_cgroup;        // TaskScope::Place::supervisors
  StopSpec stop;
  std::optional<ProcessName> guards;  // it starts no task, and is the guardian of this supervisor (guardian.hpp)
  std::int64_t oom_score_adj = 0;
  std::uint64_t open_files = 0;  // the task's soft limit of descriptors; 0: the agent's
  std::optional<TaskUser> user;  // nothing: the agent's
  std::optional<IsolationSpec> isolation;
  std::string network_namespace;  // a path; empty: the host's
  std::string hostname;           // empty: the host's

  bool logs_disabled = false;
  std::string log_folder;
  std::string log_name;  // "<task>", to which ".stdout.N" and ".stderr.N" are added
  std::uint64_t log_max_files = 0;
  std::uint64_t log_max_file_bytes = 0;
};

inline constexpr std::size_t max_spec_bytes = 8 * 1024 * 1024;  // four times what execve takes by default

std::string encode_spec(const SupervisorSpec& spec);
/// Nothing when the bytes are not exactly one spec.
std::optional<SupervisorSpec> decode_spec(std::string_view bytes);

/// What a supervisor answers once: the task runs, or why it does not.
struct StartReport {
  std::int64_t pid = 0;
  std::uint64_t start_ticks = 0;
  std::string failed;                 // what did: "fork"; empty when the task runs
  std::int64_t error = 0;             // its errno; 0 when `failed` says it all
  std::vector<std::string> warnings;  // what the task has to do without
};
std::string format_report(const StartReport& report);
std::optional<StartReport> parse_report(std::string_view text);

BOOST_DESCRIBE_STRUCT(ProcessName, (), (pid, start_ticks))
BOOST_DESCRIBE_STRUCT(TaskUser, (), (uid, gid, groups))
BOOST_DESCRIBE_STRUCT(HostPath, (), (source, target))
BOOST_DESCRIBE_STRUCT(IsolationSpec, (), (task_dir, shared_dir, host_paths, mounts, capabilities, host_pid, host_ipc))
BOOST_DESCRIBE_STRUCT(SupervisorSpec, (),
                      (command, args, env, directory, record_path, boot_id, cgroups, limits, may_lack_limits,
                       own_cgroup, stop, guards, oom_score_adj, open_files, user, isolation, network_namespace,
                       hostname, logs_disabled, log_folder, log_name, log_max_files, log_max_file_bytes))
BOOST_DESCRIBE_STRUCT(StartReport, (), (pid, start_ticks, failed, error, warnings))

}  // namespace io_real::host
