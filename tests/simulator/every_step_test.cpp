// Runs scenarios/every-step.yaml with one fault at a time, injected after each step of the task's start.
#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include "simulator/run/run.hpp"
#include "simulator/scenario/rules.hpp"
#include "tests/support/paths.hpp"

namespace simulator {
namespace {

constexpr std::size_t faults_of_every_step = 5;
constexpr std::uint64_t fewest_steps = 40;  // fewer steps would mean that part of the start was skipped

class EveryStep : public testing::TestWithParam<std::size_t> {};

TEST_P(EveryStep, LeavesOneHealthyTaskAndNothingElse) {
  auto scenario = load_scenario(tests::source_dir() + "/scenarios/every-step.yaml");
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  std::vector<Entry>& timeline = scenario->timeline;
  const auto is_fault = [](const Entry& entry) { return entry.after.has_value(); };
  ASSERT_EQ(std::ranges::count_if(timeline, is_fault), faults_of_every_step);
  const Entry chosen = std::ranges::find_if(timeline, is_fault)[static_cast<std::ptrdiff_t>(GetParam())];
  std::erase_if(timeline, is_fault);
  timeline.push_back(chosen);

  std::uint64_t step = 0;
  for (bool has_struck = true; has_struck; ++step) {
    timeline.back().skip = {step, step};
    const RunResult result = run_once(*scenario, {.seed = 1});
    EXPECT_EQ(result.verdict, Verdict::held)
        << action_word(chosen.action) << " after step " << step << ": "
        << (result.violations.empty() ? result.error
                                      : result.violations[0].invariant + " " + result.violations[0].what);
    EXPECT_FALSE(result.unproven());
    has_struck = std::ranges::any_of(result.operations,
                                     [&](const Operation& done) { return done.entry + 1 == timeline.size(); });
  }
  EXPECT_GE(step, fewest_steps);
  // The scenario's random range must cover every step.
  EXPECT_GE(chosen.skip.high + 2, step);
}

INSTANTIATE_TEST_SUITE_P(Faults, EveryStep, testing::Range(std::size_t{0}, faults_of_every_step));

// A task could wait forever for its network only after several consecutive engine calls fail, so this test runs many
// seeds.
TEST(FailingEngine, LeavesNoTaskWaitingForItsNetwork) {
  const auto scenario = load_scenario(tests::source_dir() + "/scenarios/engine-bridge.yaml");
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  for (std::uint64_t seed = 1; seed <= 100; ++seed)
    EXPECT_EQ(run_once(*scenario, {.seed = seed}).verdict, Verdict::held) << "seed " << seed;
}

TEST(SlowEngine, LeavesNoContainerThatWasStillBeingCreated) {
  const auto scenario = load_scenario(tests::source_dir() + "/scenarios/slow-engine.yaml");
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  for (std::uint64_t seed = 1; seed <= 30; ++seed)
    EXPECT_EQ(run_once(*scenario, {.seed = seed}).verdict, Verdict::held) << "seed " << seed;
}

}  // namespace
}  // namespace simulator
