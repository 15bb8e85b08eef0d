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
  Outcome outcome;                   // for a survey, holds only failed expectations, risks, assumptions and doubts
  std::vector<SurveyedLoss> survey;  // sorted worst first
  std::vector<std::string> weaker;   // how the survey is worse than its baseline
};

/// Returns 1 if any expectation failed. Otherwise returns 4 if a doubt touches an expectation, or if there are doubts
/// and no expectations. Otherwise returns 0.
int exit_code_of(const Answer& answer);
/// Long tables are truncated unless `verbose` is set.
std::string text_of(const Answer& answer, bool verbose);
std::string json_of(const Answer& answer);
/// Returns a self-contained HTML page. `timeline` is the result of Rehearsal::page(), or empty.
std::string page_of(const Answer& answer, const std::string& timeline);

}  // namespace simulator::rehearse
