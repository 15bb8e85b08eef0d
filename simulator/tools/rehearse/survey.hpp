// -survey: simulates the loss of each machine, rack and datacenter in turn.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/plot.hpp"

namespace simulator::rehearse {

struct SurveyedLoss {
  std::string what;  // "node n7", "rack r3", "datacenter dc1", "server s1.global"
  std::string kill;  // the -kill value that reproduces this loss
  Outcome outcome;   // `story` and `moves` are empty
};
BOOST_DESCRIBE_STRUCT(SurveyedLoss, (), (what, kill, outcome))

/// Runs the plot with each loss, once per seed, and returns the losses worst first. Forks for each loss, so the process
/// must be single-threaded.
std::expected<std::vector<SurveyedLoss>, std::string> survey(const Replica& replica, const Plot& plot,
                                                             const std::string& rack_key, std::uint64_t first_seed,
                                                             std::uint64_t seeds, Notes& notes);

/// Returns true if a run ends without a leader, an expectation fails, a group does not recover or cannot be placed, or
/// a service group temporarily has no running instance.
bool is_weak_spot(const Outcome& outcome);

}  // namespace simulator::rehearse
