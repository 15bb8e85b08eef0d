// Branching: saves a run at one state, and tries many futures from there without repeating what led to it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "simulator/run/run.hpp"
#include "simulator/search/guide.hpp"

namespace simulator::search {

struct Branching {
  std::uint64_t futures = 0;  // of each run, besides the run itself
  /// The time of the saved state; its futures play the whole rest of the scenario. Without it, the state is one at
  /// which the run first reached a coverage point, and rare points are preferred.
  std::optional<core::Duration> at;
  bool keep_going = false;  // after a future has failed
};

/// How long faults and workload go on in the futures of a rare state, if the scenario has no timeline and no
/// expectations. Later steps would hardly depend on that state. The checks at the end are the same as in any run.
inline constexpr core::Duration future_length{20'000'000'000};

/// Returns the result of the run and then those of its futures, which end early if one is stopped.
/// `runs_with_point` tells how many earlier runs reached each point. Forks, so no other thread may be simulating.
std::vector<RunResult> run_with_futures(const Scenario& scenario, RunOptions options, const Branching& branching,
                                        const Points& runs_with_point);

}  // namespace simulator::search
