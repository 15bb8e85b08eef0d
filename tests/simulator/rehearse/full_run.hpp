// Plays a trial in the full simulator, with the real jobs, and measures it without any code of the rehearsal.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <string>

#include "simulator/tools/rehearse/capture.hpp"
#include "tests/simulator/rehearse/trial.hpp"

namespace tests::rehearse {

/// What happened to a job during the story. Instances are counted on the hosts.
struct JobTruth {
  std::string type;
  std::int64_t count = 0;  // at the end; 0 for a batch job
  std::int64_t lowest = 0;
  std::int64_t highest = 0;
  std::int64_t last = 0;
  core::Duration below_count_for{};  // below its count, or its peak so far if that is lower
  std::int64_t queued_before = 0;
  bool lacked_room = false;  // more allocations were queued than at the start
  std::string history;       // "3 at 0s, 2 at 0.1s"
};

struct FullRun {
  simulator::rehearse::Capture capture;  // read from the API just before the story
  std::map<std::string, JobTruth> jobs;
  bool has_leader = false;  // at the end
  bool is_deployed = false;

  /// Returns the facts that make the expectation false, or an empty string if it is true.
  std::string contradiction(const std::string& expectation) const;
};

/// Returns an error if the scenario is invalid, the API cannot be read, or an invariant fails.
std::expected<FullRun, std::string> run_in_full(const Trial& trial);

}  // namespace tests::rehearse
