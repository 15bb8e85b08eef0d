// Finds the processes of a task, and Nomad's helpers for it, in the machine's process table.
//
// A stored PID alone never selects a process, because it may have been reused.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/adoption/nomad_client.hpp"

namespace core::adoption {

struct ProcessId {
  std::int64_t pid = 0;
  std::uint64_t start_ticks = 0;
  friend bool operator==(const ProcessId&, const ProcessId&) = default;
};

struct Process {
  ProcessId id;
  std::int64_t parent = 0;
  std::vector<std::string> argv{};
  std::string cgroups{};                  // the text of /proc/PID/cgroup
  std::vector<std::string> open_files{};  // only needed if is_nomad_helper()
};

inline constexpr std::string_view executor = "executor";
inline constexpr std::string_view logmon = "logmon";
inline constexpr std::string_view docker_logger = "docker_logger";
bool is_nomad_helper(const Process& process);

/// Returns the task's helpers of one kind. They have the PID that Nomad stored, or one of the task's files open.
std::vector<ProcessId> helpers_of(std::span<const Process> all, std::string_view kind, const std::string& alloc_dir,
                                  const world::TaskKey& key, const NomadTask& task);

/// Describes the processes of a task in a way that also covers those that it forks later.
struct Selection {
  std::vector<ProcessId> parents{};  // their descendants are selected, but not they
  std::string cgroup{};              // the name of the task's cgroup without ".scope", or a container's ID
  std::int64_t main_pid = 0;
};
Selection selection_of(std::span<const Process> all, const std::string& alloc_dir, const world::TaskKey& key,
                       const NomadTask& task);
std::vector<ProcessId> selected(std::span<const Process> all, const Selection& selection);
/// Returns those that get the task's stop signal: its main process, or else the topmost ones.
std::vector<ProcessId> main_processes(std::span<const Process> all, const Selection& selection);

/// True if Nomad has stored the task as running, and its executor still runs, but its main process does not.
bool has_exited_under_executor(std::span<const Process> all, const std::string& alloc_dir, const world::TaskKey& key,
                               const NomadTask& task);

}  // namespace core::adoption
