// The settings of a generated workload. The field names match the scenario key `workload`.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace simulator::generated {

/// Generated jobs are named with this prefix and a number starting at 1.
inline constexpr std::string_view job_prefix = "gen-";

inline constexpr std::array<std::string_view, 6> job_types{"service",  "batch",    "system",
                                                           "sysbatch", "periodic", "parameterized"};
inline constexpr std::array<std::string_view, 4> task_drivers{"raw_exec", "exec", "docker", "podman"};
inline constexpr std::array<std::string_view, 36> step_kinds{
    "change",      "scale",      "promote",      "pause",        "fail",         "revert",
    "stop",        "start",      "purge",        "dispatch",     "drain",        "undrain",
    "exclude",     "stop_alloc", "evaluate",     "collect",      "lock",         "end_task",
    "power_loss",  "cut",        "leave",        "return",       "purge_node",   "preemption",
    "new_leader",  "relabel",    "set_variable", "csi_plugin",   "csi_volume",   "host_volume",
    "fail_checks", "rebalance",  "favour",       "break_device", "break_plugin", "restart_agent"};
/// Features that are generated only on request. Without them, saved choices give the same steps as before they existed.
inline constexpr std::array<std::string_view, 19> features{
    "corrections",   "templates",        "csi",       "sticky_volumes", "regions", "health",
    "handovers",     "rolling_restarts", "rebalance", "broken_jobs",    "moves",   "devices",
    "plugin_faults", "shapes",           "gates",     "waiting",        "readers", "chores",
    "task_life"};

struct Mix {
  std::size_t jobs = 2;
  std::vector<std::string> types;    // job types; empty means all
  std::vector<std::string> drivers;  // task drivers; empty means only raw_exec
  std::vector<std::string> without;  // kinds of steps to exclude
  std::vector<std::string> with{};   // features to include
  std::string region{};              // the region that job files name; empty for none
  std::string name_space = "default";

  /// Whether the feature is included. The empty name stands for what is always generated.
  bool has(std::string_view feature) const { return feature.empty() || std::ranges::count(with, feature) > 0; }
};

}  // namespace simulator::generated
