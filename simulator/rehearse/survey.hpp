// -survey: the loss of each machine, rack and datacenter in turn.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "simulator/rehearse/outcome.hpp"
#include "simulator/rehearse/plot.hpp"

namespace simulator::rehearse {

struct SurveyedLoss {
  std::string what;  // "node n7", "rack r3", "datacenter dc1", "server s1.global"
  std::string kill;  // the value of -kill that rehearses it
  Outcome outcome;   // without story and moves
};
BOOST_DESCRIBE_STRUCT(SurveyedLoss, (), (what, kill, outcome))

/// Plays each loss beside the plot, once for each seed. The worst loss comes first. The process must have no other
/// threads: it forks for each loss.
std::expected<std::vector<SurveyedLoss>, std::string> survey(const Replica& replica, const Plot& plot,
                                                             const std::string& rack_key, std::uint64_t first_seed,
                                                             std::uint64_t seeds, Notes& notes);

/// Whether something does not recover, finds no room, or has no instance up for a while; or an expectation fails.
bool is_weak_spot(const Outcome& outcome);

}  // namespace simulator::rehearse
