// The settings of a generated workload. The field names match the scenario key `workload`.
#pragma once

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
inline constexpr std::array<std::string_view, 26> step_kinds{
    "change",     "scale", "promote", "pause",   "fail",       "revert",     "stop",       "start",  "purge",
    "dispatch",   "drain", "undrain", "exclude", "stop_alloc", "evaluate",   "collect",    "lock",   "end_task",
    "power_loss", "cut",   "leave",   "return",  "purge_node", "preemption", "new_leader", "relabel"};

struct Mix {
  std::size_t jobs = 2;
  std::vector<std::string> types;    // job types; empty means all
  std::vector<std::string> drivers;  // task drivers; empty means only raw_exec
  std::vector<std::string> without;  // kinds of steps to exclude
};

}  // namespace simulator::generated
