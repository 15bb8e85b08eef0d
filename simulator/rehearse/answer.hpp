// What a rehearsal prints.
#pragma once

#include <string>
#include <vector>

#include "simulator/rehearse/outcome.hpp"
#include "simulator/rehearse/survey.hpp"

namespace simulator::rehearse {

struct Answer {
  std::string region;
  std::uint64_t servers = 0;
  std::uint64_t nodes = 0;
  std::uint64_t allocations = 0;
  core::Duration length{};
  std::uint64_t seeds = 1;
  std::vector<std::string> expectations;
  Outcome outcome;                   // of a survey: only failed expectations, assumptions and doubts
  std::vector<SurveyedLoss> survey;  // the worst first
};

/// 0: all expectations held; 1: one failed; 4: none failed, but there are doubts.
int exit_code_of(const Answer& answer);
/// Without `verbose`, long tables are cut.
std::string text_of(const Answer& answer, bool verbose);
std::string json_of(const Answer& answer);

}  // namespace simulator::rehearse
