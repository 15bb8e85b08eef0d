// Tests that expectations and reports count instances on the hosts, whatever the servers believe.
#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include "simulator/report/timeline.hpp"
#include "tests/simulator/told.hpp"

namespace simulator {
namespace {

// Three instances serve at 40 s, when the actions begin.
std::string front_with(const std::string& actions) {
  return "cluster: {servers: 1, clients: 1}\nuntil: 60s\ntimeline: [{at: 15s, run: jobs/serving.nomad}, " + actions +
         "]\n";
}

// Checks the counts from 41 s to 43 s, long before a heartbeat expires. `eventually` fails if they are unknown.
void expect_counts(const std::string& actions, int running, int serving) {
  const std::string counts =
      "job front running = " + std::to_string(running) + " and job front serving = " + std::to_string(serving);
  const Told run =
      told(front_with(actions) + "expect: [{always: " + counts + ", from: 41s, to: 43s}, {eventually: " + counts +
           ", from: 41s, within: 2s}, {job: front, serving: 3}]\n");
  EXPECT_EQ(run.result.verdict, Verdict::held) << actions << ": " << run.fallen();
}

TEST(ServingTruth, NothingRunsWithoutPower) {
  expect_counts("{at: 40s, power_loss: clients, for: 4s}", 0, 0);
  expect_counts("{at: 40s, power_loss: clients, for: 4s}, {at: 40s, power_loss: servers, for: 4s}", 0, 0);
}

TEST(ServingTruth, TasksServeWithoutAgents) {
  expect_counts("{at: 40s, crash: clients, for: 4s}, {at: 40s, crash: servers, for: 4s}", 3, 3);
}

TEST(ServingTruth, AnUnreachableHostDoesNotServe) {
  expect_counts("{at: 40s, partition: clients | rest, for: 4s}", 3, 0);
}

TEST(ServingTruth, AFailingCheckCountsUntilTheFaultsEnd) {
  expect_counts("{at: 40s, fail_checks: front, instances: 2}", 3, 1);
}

TEST(ServingTruth, AJobLaneShowsAnOutageThatTheServersMiss) {
  const auto scenario = read_scenario(tests::source_dir() + "/scenarios/test.yaml",
                                      front_with("{at: 40s, partition: clients | rest, for: 4s}"));
  ASSERT_TRUE(scenario) << scenario.error();
  report::Timeline timeline;
  run_once(*scenario, {.timeline = &timeline});
  const auto& counts = timeline.jobs.at(0).counts;
  ASSERT_GE(counts.size(), 2U);
  const report::JobCounts& outage = counts[counts.size() - 2];
  EXPECT_GE(outage.from - io_sim::TrueTime{}, std::chrono::seconds(40));
  EXPECT_EQ(outage.running, 3);
  EXPECT_EQ(outage.healthy, 0);
  EXPECT_EQ(counts.back().healthy, 3);
}

TEST(ServingTruth, AFlappingTaskKnowsItsLastChange) {
  using std::chrono::seconds;
  const io_sim::TaskLife life{.healthy_after = seconds(2),
                              .check_failure = io_sim::CheckFailure{seconds(4), seconds(11), seconds(3)}};
  const std::string healthy = "--++---+++-+++";
  for (std::size_t age = 0; age < healthy.size(); ++age) {
    EXPECT_EQ(life.is_healthy(seconds(age)), healthy[age] == '+') << age;
    EXPECT_EQ(life.health_since(seconds(age)), seconds(healthy.find_last_not_of(healthy[age], age) + 1)) << age;
  }
}

}  // namespace
}  // namespace simulator
