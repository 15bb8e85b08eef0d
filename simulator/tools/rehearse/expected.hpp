// Parses and checks the expectations given with -expect.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/outcome.hpp"

namespace simulator::rehearse {

struct Expected {
  enum class Kind { leader, room, counts, recovered, deployed, at_least, total_at_least, data, no_preemption };
  Kind kind = Kind::leader;
  std::string text;                      // the original flag value
  std::optional<core::Duration> within;  // time limit for `recovered`
  std::string name;                      // a job ID; for `at_least`, also a GroupOutcome::name()
  std::int32_t least = 0;
};

std::expected<Expected, std::string> parse_expected(const std::string& text);

/// Whether an expectation of the form "NAME >= N" counts this group's instances.
bool is_about(const Expected& expected, const GroupOutcome& group);

/// Adds the failed expectations to `outcome.failed`. `outcome` must still contain all groups. Sets `outcome.error` if
/// an expectation matches no group or rollout.
void judge(const std::vector<Expected>& expectations, Outcome& outcome);

}  // namespace simulator::rehearse
