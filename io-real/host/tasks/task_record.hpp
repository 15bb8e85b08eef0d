// The task record is a small file that the supervisor writes before the task starts and after it exits. A restarted
// agent reads it to find the task's processes or its exit status.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/world/host.hpp"
#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

struct TaskEnd {
  /// The exit code recorded for a task that was stopped by a host shutdown. Release 0.3.0 treats it as a failure.
  static constexpr std::int32_t interrupted = -1;

  std::int32_t exit_code = 0;  // 128 + signal if killed by a signal, as in shells and Nomad
  std::int32_t signal = 0;
  bool oom_killed = false;
  std::int64_t unix_ns = 0;
  /// True if the supervisor had received SIGTERM before the task exited. This indicates a shutdown only if the host has
  /// rebooted since.
  bool after_sigterm = false;
  friend bool operator==(const TaskEnd&, const TaskEnd&) = default;
};

struct TaskRecord {
  std::string boot_id;
  ProcessName supervisor;
  ProcessName task;                       // the process shown to users and stored in TaskHandle
  std::string cgroup;                     // cgroup path, or "" if the task has none
  std::vector<std::string> limit_groups;  // cgroup paths in other hierarchies
  // The next three fields are needed to run commands inside the task later.
  std::string directory;
  std::optional<TaskUser> user;                            // unset if the task runs as the agent's user
  std::optional<std::vector<std::uint64_t>> capabilities;  // set only for an isolated task
  std::optional<TaskEnd> end;

  /// Whether an external driver runs the task (supervisor/supervise_plugin_task.hpp).
  bool is_of_plugin() const { return task == supervisor; }
  /// The paths of all of the task's cgroups.
  std::vector<std::string> groups() const;
  friend bool operator==(const TaskRecord&, const TaskRecord&) = default;
};

/// Returns `<state_dir>/tasks/<alloc>/<task>/record`.
std::filesystem::path record_path(const std::filesystem::path& state_dir, const core::world::TaskKey& key);

std::string format_record(const TaskRecord& record);
/// Returns nullopt if the text is truncated or is not a task record.
std::optional<TaskRecord> parse_record(std::string_view text);
/// Returns nullopt if the record is missing or incomplete. Returns an errno if it cannot be read, in which case the
/// task may or may not be running.
std::expected<std::optional<TaskRecord>, int> read_record(const std::filesystem::path& path);

/// Durably replaces the record with one that includes the task's exit. Returns false and sets errno on failure.
bool store_end(const std::filesystem::path& path, const TaskRecord& record);
/// The same for a record that need not survive a power loss.
bool store_end_unsynced(const std::filesystem::path& path, const TaskRecord& record);

/// Checks all task records before recovery. Returns an error if one is unreadable or was copied from another agent, and
/// "" otherwise.
std::string check_records(const std::filesystem::path& state_dir);

}  // namespace io_real::host
