// The expectations that -expect states.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "simulator/rehearse/outcome.hpp"

namespace simulator::rehearse {

struct Expected {
  enum class Kind { leader, room, counts, recovered, deployed, at_least };
  Kind kind = Kind::leader;
  std::string text;                      // as it was typed
  std::optional<core::Duration> within;  // of `recovered`
  std::string name;                      // of `at_least`: a job, or a group as GroupOutcome::name() has it
  std::int32_t least = 0;
};

std::expected<Expected, std::string> parse_expected(const std::string& text);

/// Adds those that did not hold to `outcome.failed`. It must still have all groups. An expectation that names no group
/// or no rollout is an error of the outcome.
void judge(const std::vector<Expected>& expectations, Outcome& outcome);

}  // namespace simulator::rehearse
