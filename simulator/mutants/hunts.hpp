// Which test must find which known bug: the "Hunted in:" lines of the patches. The tests take their parameters from
// here, so that no test keeps a list of bugs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace simulator::mutants {

/// The tests that hunt known bugs. README.md says what each of them runs.
enum class Suite { scenario, gossip_histories, job_histories, short_bench, rule_bench, cluster_bench, explore_bench };

struct Hunt {
  std::string_view bug;  // its id: "K04"
  Suite suite;
  // Only for Suite::scenario.
  std::string_view scenario;  // the name of a file in scenarios/, without ".yaml"
  std::uint64_t first_seed;
  std::uint64_t seeds;
};

/// The hunts of one suite, ordered by the id of the bug.
std::vector<Hunt> hunts_in(Suite suite);

/// The ids of the bugs that one suite hunts, in the same order.
std::vector<std::string> bugs_hunted_in(Suite suite);

}  // namespace simulator::mutants
