// -survey: simulates the loss of each machine, rack and datacenter in turn.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "simulator/tools/rehearse/harm.hpp"
#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/plot.hpp"

namespace simulator::rehearse {

/// The result of the search for a change that removes a weak spot.
struct Remedy {
  std::vector<std::string> changes;  // rehearsed together; empty if no change helps
  std::string remains;               // what no change removes, and why; empty if `changes` remove the weak spot
  std::vector<std::string> tried;    // the largest set of changes that was rehearsed in vain
  std::vector<std::string> doubts;   // of the rehearsal of `changes`
  std::uint32_t trials = 0;          // how many sets of changes were rehearsed
  bool adds_instances = false;
};
BOOST_DESCRIBE_STRUCT(Remedy, (), (changes, remains, tried, doubts, trials, adds_instances))

struct SurveyedLoss {
  std::string what;  // "node n7", "rack r3", "datacenter dc1", "server s1.global"
  std::string kill;  // the -kill value that reproduces this loss
  Outcome outcome;   // `story` and `moves` are empty
  /// If set, this loss was not simulated. It has the outcome and the remedy of the loss with this `what`.
  std::string same_as;
  std::optional<Remedy> remedy;  // only for weak spots, and only if one was searched for
};
BOOST_DESCRIBE_STRUCT(SurveyedLoss, (), (what, kill, outcome, same_as, remedy))

enum class LossScope { machine, rack, datacenter };
/// Returns nullopt if `what` is not a SurveyedLoss::what.
std::optional<LossScope> scope_of(const std::string& what);
/// Returns the name in a SurveyedLoss::what, such as "r3".
std::string name_of_lost(const std::string& what);

class Likeness;

/// Runs the plot with each loss, once per seed, and returns the losses worst first. Forks for each loss, so the process
/// must be single-threaded.
std::expected<std::vector<SurveyedLoss>, std::string> survey(const Replica& replica, const Plot& plot,
                                                             const std::string& rack_key, std::uint64_t first_seed,
                                                             std::uint64_t seeds, Notes& notes);
/// The same, but skips each loss that is like a simulated one. With a null `likeness`, it skips none.
std::expected<std::vector<SurveyedLoss>, std::string> survey(const Replica& replica, const Plot& plot,
                                                             const std::string& rack_key, std::uint64_t first_seed,
                                                             std::uint64_t seeds, Notes& notes,
                                                             const Likeness* likeness);

}  // namespace simulator::rehearse
