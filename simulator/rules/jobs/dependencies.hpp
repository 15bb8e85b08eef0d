// Reads from the rows what the manual says about a dependency (docs/jobs/waiting.md).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "simulator/rules/jobs/rows.hpp"

namespace simulator::promises {

/// What the servers may make of a dependency. Several are allowed where that depends on more than plain successes,
/// failures and counts.
struct AllowedVerdicts {
  bool met = false;
  bool open = false;
  bool impossible = false;
  bool not_needed = false;
};
AllowedVerdicts verdicts_on(const State& state, const model::Job& waiter, const model::JobDependency& wanted);

/// Whether `meta` has the waiter's value for each key in `match`.
bool has_matching_meta(const std::map<std::string, std::string>& meta, const model::Job& waiter,
                       const model::JobDependency& wanted);

/// Returns the Unix time in the ID of a periodic job's launch, or nullopt for any other ID.
std::optional<std::int64_t> launch_second(const std::string& job_id);

Allocs allocs_of_whole_job(const State& state, const model::Job& job);

}  // namespace simulator::promises
