// From a StartTask to a supervisor process that is about to start it. Blocks for a few milliseconds: for a worker
// thread.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/world/host.hpp"
#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/cgroups/task_scope.hpp"
#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// What tasks are started with that is the same for all of them.
struct LaunchPad {
  std::filesystem::path alloc_dir;
  std::filesystem::path state_dir;
  std::map<std::string, std::string> host_env;  // what of the agent's environment tasks may see: for core to tell
  std::string path;                             // the agent's PATH
  bool use_cgroups = true;
  std::string cgroup_parent;
  CgroupMounts cgroup_mounts;
  std::uint64_t open_files = 0;  // Host::Config::task_open_files
  Fd supervisor{};               // open_supervisor_program()
  bool is_state_temporary = false;
};

struct LaunchError {
  std::string text;
  bool recoverable = false;  // whether trying again later may help
};

/// A supervisor that has been started: both descriptors are open. Nothing of it ends with them.
struct Launched {
  Fd process;           // readable once it has ended
  Fd report;            // readable once it has said how the start went
  std::string warning;  // of TaskScope
  pid_t pid = 0;        // the supervisor's
};

/// The agent's environment without what is private to it (client-internals.md §10).
std::map<std::string, std::string> shareable_env(char** env, const std::vector<std::string>& denylist);

/// The program that a name means: itself if it is a path, else a file that can be executed in one of the folders of
/// `path` ("/usr/bin:/bin").
std::optional<std::string> find_program(const std::string& command, std::string_view path);

/// The file of the host that a command means: an absolute path that exists, one of places_of_command
/// (task_command.hpp), or a program in `path` ("/usr/bin:/bin").
std::expected<std::string, LaunchError> find_command(const std::string& command, const std::filesystem::path& task_dir,
                                                     std::string_view path);

/// Starts a supervisor for the task. One that an earlier life of this agent left running for the same task is ended
/// first, with its task.
std::expected<Launched, LaunchError> launch(const LaunchPad& pad, TaskScope& scope,
                                            const core::world::StartTask& start);

/// The last step of `launch`. The record's directory must exist.
std::expected<Launched, LaunchError> launch_supervisor(const LaunchPad& pad, const core::world::TaskKey& key,
                                                       const SupervisorSpec& spec);

/// Makes the task's user the owner of the secrets directory and the Vault token, because only their owner can read
/// them. Skips the directory or the token if an earlier run of the task replaced it, for example with a link. Returns
/// false and sets errno on a transient error.
bool hand_over_secrets(const std::filesystem::path& task_dir, const std::string& name, const TaskUser& user);

/// Creates directories that only the agent can access, regardless of the umask.
bool make_own_folders(const std::filesystem::path& path);

/// Returns a spec with the task's directories and the host paths of `root` (TaskIsolation::root).
IsolationSpec isolation_paths(const std::filesystem::path& task_dir, const std::map<std::string, std::string>& root);

StopSpec stop_spec(const core::world::TaskStop& stop);

/// What to say to core of a report that tells of a failure.
LaunchError explain(const StartReport& report);

}  // namespace io_real::host
