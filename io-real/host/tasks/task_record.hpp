// What is known of a task outside the agent: a small file that its supervisor writes, once before the task begins
// and once after it has ended. An agent that comes later reads there which processes to look for, or how it ended.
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
  /// The exit code of a task that a shutdown has ended. Release 0.3.0 reads it as a failure.
  static constexpr std::int32_t interrupted = -1;

  std::int32_t exit_code = 0;  // 128 + signal when a signal ended it, as shells and Nomad count
  std::int32_t signal = 0;
  bool oom_killed = false;
  std::int64_t unix_ns = 0;
  /// The supervisor had got SIGTERM. That was a shutdown only if the record is read in another boot.
  bool after_sigterm = false;
  friend bool operator==(const TaskEnd&, const TaskEnd&) = default;
};

struct TaskRecord {
  std::string boot_id;
  ProcessName supervisor;
  ProcessName task;                       // what users see, and what TaskHandle names
  std::string cgroup;                     // its folder; "" when the task has none of its own
  std::vector<std::string> limit_groups;  // the folders of its groups in other hierarchies
  // For programs that are run beside it later.
  std::string directory;
  std::optional<TaskUser> user;                            // nothing: the agent's
  std::optional<std::vector<std::uint64_t>> capabilities;  // nothing: it has no root of its own
  std::optional<TaskEnd> end;

  /// All its control groups' folders.
  std::vector<std::string> groups() const;
  friend bool operator==(const TaskRecord&, const TaskRecord&) = default;
};

/// `<state_dir>/tasks/<alloc>/<task>/record`.
std::filesystem::path record_path(const std::filesystem::path& state_dir, const core::world::TaskKey& key);

std::string format_record(const TaskRecord& record);
/// Nothing when the text is not a whole record: it was cut short, or is not ours.
std::optional<TaskRecord> parse_record(std::string_view text);
/// Nothing when there is none, or what is there is not whole. The error is an errno: there may be one, and it cannot be
/// read, so that nobody knows whether the task runs.
std::expected<std::optional<TaskRecord>, int> read_record(const std::filesystem::path& path);

/// Replaces the record by one that has the task's end, such that it survives a power loss. False with errno set.
bool store_end(const std::filesystem::path& path, const TaskRecord& record);

/// Reads the records of all tasks, for an agent that is about to take them up. Empty, or why it must not: what cannot
/// be read, or whose copy they are.
std::string check_records(const std::filesystem::path& state_dir);

}  // namespace io_real::host
