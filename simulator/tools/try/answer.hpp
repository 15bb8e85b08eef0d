// The result of `try` as text, as JSON and as an exit code.
#pragma once

#include <string>
#include <vector>

#include "simulator/tools/try/findings.hpp"
#include "simulator/tools/try/refusal.hpp"
#include "simulator/tools/try/request.hpp"
#include "simulator/tools/try/trial.hpp"

namespace simulator::trial {

struct Answer {
  const Request& request;
  const Trial& trial;
  std::vector<Finding> findings = findings_of(request.job, trial);

  int exit_code() const;
  std::string text(bool with_assumptions) const;
  std::string json_text() const;
};

int exit_code_of(const Refusal& refusal);
std::string json_text_of(const Refusal& refusal);

}  // namespace simulator::trial
