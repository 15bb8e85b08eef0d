// A trial is a simulated cluster with jobs, and a story that is both played on it and rehearsed from its API.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace tests::rehearse {

/// The time of the full run at which the story begins. The cluster is captured just before.
inline constexpr std::chrono::seconds story_begins{110};

/// Agents, named once for a scenario and once for the flags of a rehearsal. Both are empty if there are none.
struct Agents {
  std::string in_scenario;
  std::string in_flags;
};

struct Trial {
  std::uint64_t seed = 1;
  std::string cluster;                      // the scenario's `cluster` and other keys, as YAML
  std::vector<std::string> tasks;           // the entries of the scenario's `tasks`
  std::vector<std::string> setup;           // timeline entries before the story
  std::map<std::string, std::string> jobs;  // the job files, by job ID

  Agents killed;
  Agents drained;
  std::chrono::seconds drain_deadline{3600};
  Agents cut_off;             // from all others
  std::string updated;        // the ID of the job that `update` replaces
  std::string update;         // a job file
  bool update_fails = false;  // `tasks` must say so too
  std::chrono::seconds length{240};

  /// The longest start times that the rehearsal is told, by job ID. It asks for those of jobs without a check.
  std::map<std::string, std::chrono::milliseconds> stated_starts;
  std::vector<std::string> expectations;
};

/// The same seed gives the same trial.
Trial draw_trial(std::uint64_t seed);

/// The scenario of the full run. It names the job files ID.nomad and update.nomad.
std::string scenario_text(const Trial& trial);

}  // namespace tests::rehearse
