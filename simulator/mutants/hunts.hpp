// Lists which tests must find each known bug, based on the "Hunted in:" lines of the patches. The tests read their
// parameters from this table, so no test has its own list of bugs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace simulator::mutants {

/// The test suites that search for known bugs. README.md describes what each suite runs.
enum class Suite { scenario, histories, short_bench, rule_bench, cluster_bench, explore_bench };

struct Hunt {
  std::string_view bug;  // the bug's ID, such as "K04"
  Suite suite;
  // The remaining fields are used only for Suite::scenario and Suite::histories.
  std::string_view scenario;  // the name of a file in scenarios/, without ".yaml", or of a small world
  std::uint64_t first_seed;
  std::uint64_t seeds;
};

/// Returns the entries for one suite, ordered by bug ID.
std::vector<Hunt> hunts_in(Suite suite);

/// Returns the IDs of the bugs that one suite must find, in ascending order.
std::vector<std::string> bugs_hunted_in(Suite suite);

}  // namespace simulator::mutants
