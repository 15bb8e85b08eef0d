// Judges the entries of a job's `dependency` block. Each is met by one run of the other job: that of its newest
// version, of the newest whose `meta` agrees, or of the launch that belongs to the waiting one.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "core/cron/time_zones.hpp"
#include "core/state/state.hpp"

namespace core::server {

inline std::span<const model::JobDependency> dependencies_of(const model::Job& job) {
  return job.dependencies ? job.dependencies->jobs : std::span<const model::JobDependency>();
}

/// The run that a dependency asks for. Jobs that ask for the same one share the verdict.
struct WantedRun {
  WantedRun(const model::Job& waiting, const model::JobDependency& dependency);

  std::string namespace_;
  std::string job_id;
  std::string status;
  std::map<std::string, std::string> meta;  // the values that `match` asks for
  std::optional<std::int64_t> launch;       // if the waiting job is a periodic launch: its time, in Unix seconds

  friend auto operator<=>(const WantedRun&, const WantedRun&) = default;
};

struct DependencyState {
  enum class Verdict { met, open, impossible, not_needed };  // among several dependencies, the latest of these decides
  Verdict verdict = Verdict::open;
  std::string description;     // follows the other job's name: "has not finished"
  model::DependencyRun run{};  // if it is met
  bool is_absent = false;      // it is open, and nothing that has been submitted will meet it
};
/// Without `zones`, a launch that is due in a zone other than UTC is overlooked until it is made.
DependencyState dependency_state(const state::State& state, const WantedRun& wanted,
                                 const cron::TimeZones* zones = nullptr);

/// Returns why `target` never reaches the status for `waiting`, or an empty string.
std::string refusal_of_target(const model::Job& waiting, const model::Job& target,
                              const model::JobDependency& dependency);

/// Returns the key of the periodic job that has launched the job with this key, or an empty string.
std::string launcher_key(const std::string& job_key);

/// Returns when the wait for the dependencies fails, if it has a timeout.
std::optional<WallTime> dependency_deadline(const model::JobGate& gate, const model::Job& job);

/// Returns the keys of the jobs that a live job or a waiting update depends on. Their results must not be collected.
std::set<std::string> awaited_jobs(const state::State& state);

}  // namespace core::server
