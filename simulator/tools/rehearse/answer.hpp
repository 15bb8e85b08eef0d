// The result of a rehearsal and its output formats.
#pragma once

#include <string>
#include <vector>

#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/survey.hpp"

namespace simulator::rehearse {

struct Answer {
  std::string region;
  std::uint64_t servers = 0;
  std::uint64_t nodes = 0;
  std::uint64_t allocations = 0;
  core::Duration length{};
  std::uint64_t seeds = 1;
  std::vector<std::string> expectations;
  Outcome outcome;                   // for a survey, holds only failed expectations, assumptions and doubts
  std::vector<SurveyedLoss> survey;  // sorted worst first
};

/// Returns 1 if any expectation failed. Otherwise returns 4 if the outcome has `doubts`, and 0 if it has none.
int exit_code_of(const Answer& answer);
/// Long tables are truncated unless `verbose` is set.
std::string text_of(const Answer& answer, bool verbose);
std::string json_of(const Answer& answer);

}  // namespace simulator::rehearse
