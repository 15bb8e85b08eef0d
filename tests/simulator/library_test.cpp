// The library of scenarios: each holds, says what it tells of, and requires something to have happened.
#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "simulator/run/run.hpp"
#include "tests/support/paths.hpp"

namespace simulator {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> names() {
  std::vector<std::string> out;
  for (const auto& entry : fs::directory_iterator(tests::source_dir() + "/scenarios"))
    if (entry.path().extension() == ".yaml") out.push_back(entry.path().stem().string());
  std::sort(out.begin(), out.end());
  return out;
}

class Library : public testing::TestWithParam<std::string> {};

TEST_P(Library, HoldsAndProvesSomething) {
  const auto scenario = load_scenario(tests::source_dir() + "/scenarios/" + GetParam() + ".yaml");
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  EXPECT_GE(scenario->about.size(), 40U) << "which incident or paper does it tell of?";
  coverage::Coverage coverage;
  checkers::PlacementTally placements;
  // Each seed of a generated scenario has other jobs, and only about one in four has those that a rare point needs.
  const std::uint64_t seeds = GetParam().starts_with("generated") ? 20 : scenario->cluster.most_clients() > 50 ? 2 : 5;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const RunResult result = run_once(*scenario, {.seed = seed});
    std::string fallen = result.error;
    for (const auto& violation : result.violations) fallen += violation.invariant + ": " + violation.what + "\n";
    EXPECT_EQ(result.verdict, Verdict::held) << "seed " << seed << ": " << fallen;
    coverage.add(result.coverage_until);
    placements.add(result.placements, seed, std::to_string(seed));
  }
  for (const auto& job : placements.never_placed()) ADD_FAILURE() << "seed " << job.seed << ": " << job.text;
  for (const Requirement& requirement : scenario->require)
    EXPECT_GT(coverage.count_at(coverage::find_point(requirement.point).value()), 0U) << requirement.point;
}

INSTANTIATE_TEST_SUITE_P(Scenarios, Library, testing::ValuesIn(names()),
                         [](const testing::TestParamInfo<std::string>& one) {
                           std::string name = one.param;
                           std::erase(name, '-');
                           return name;
                         });

}  // namespace
}  // namespace simulator
