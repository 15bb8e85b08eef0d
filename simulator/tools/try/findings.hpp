// Turns the records of a trial into findings: one for each group in each step, and warnings beside them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/tools/try/blame.hpp"
#include "simulator/tools/try/trial.hpp"

namespace simulator::trial {

struct Finding {
  enum class Level { ok, warning, unproven, failed };

  Step::Kind step = Step::Kind::deployment;
  std::string node{};
  std::string group{};
  Level level = Level::ok;
  std::string what{};  // follows the group's name: "had no instance for 4.1 s"
  Blame blame{};
  std::int64_t serving_before = 0;
  std::int64_t fewest_serving = 0;
  std::int64_t serving_after = 0;
  core::Duration outage{};
  bool is_of_single_instance = false;  // an outage that follows from count = 1
  core::Duration failed_requests{};
  std::optional<core::Duration> last_failed_request{};  // since the step began
};

std::vector<Finding> findings_of(const core::model::Job& job, const Trial& trial);

}  // namespace simulator::trial
