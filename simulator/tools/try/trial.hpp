// Writes the scenario for a job, step by step, and plays it.
//
// A scenario has fixed times and names its nodes, but how long a deployment takes and where it puts the job is known
// only once it has run. So the scenario is run as far as it is written, and the next step is added from what that run
// reached. Later entries do not change the earlier part of a run. All results come from one last run of the whole text.
#pragma once

#include <cstdio>
#include <expected>
#include <string>
#include <vector>

#include "simulator/run/run.hpp"
#include "simulator/tools/try/refusal.hpp"
#include "simulator/tools/try/request.hpp"
#include "simulator/tools/try/step.hpp"

namespace simulator::trial {

struct Trial {
  std::string scenario{};  // YAML
  std::vector<std::string> assumptions{};
  std::vector<Step> steps{};
  /// One for each step, or fewer if a rule failed and ended the run.
  std::vector<StepRecord> records{};
  RunResult result{};
};

/// `story` gets the events of the last run; it may be null.
std::expected<Trial, Refusal> play_trial(const Request& request, std::FILE* story);

}  // namespace simulator::trial
