// Branching: a forked future must be exactly the run that its seed and its replay file describe.
#include "simulator/search/futures.hpp"

#include <csignal>
#include <set>

#include <gtest/gtest.h>

#include "simulator/run/seed.hpp"
#include "simulator/search/child.hpp"
#include "simulator/search/hunt.hpp"
#include "simulator/search/keep.hpp"

namespace simulator::search {
namespace {

using namespace std::chrono_literals;

Scenario crashing_servers(const std::string& settle) {
  return read_scenario("futures.yaml",
                       "name: futures\n"
                       "cluster: {servers: 3, clients: 1}\n"
                       "network: {latency: 200us..20ms}\n"
                       "nemeses: [{rate: 20/m, crash: leader, for: 1s..4s, from: 3s}]\n"
                       "until: 60s\n"
                       "settle: " +
                           settle + "\n")
      .value();
}

TEST(Futures, DifferFromEachOtherAndEqualTheRunsOfTheirSeeds) {
  const Scenario scenario = crashing_servers("2m");
  for (const Branching& branching : {Branching{3, std::nullopt}, Branching{3, 40s}}) {
    std::set<std::uint64_t> traces;
    for (const RunResult& result : run_with_futures(scenario, {.seed = 5}, branching, {})) {
      const std::string seed = Seed::of(result).text();
      EXPECT_EQ(result.verdict, Verdict::held) << seed;
      EXPECT_EQ(run_once(scenario, Seed::parse(seed).value().applied_to({})).trace_hash, result.trace_hash) << seed;
      traces.insert(result.trace_hash);
    }
    EXPECT_EQ(traces.size(), 4U);
  }
}

TEST(Futures, StartWhereTheRarestPointWasFirstReached) {
  const Scenario scenario = crashing_servers("2m");
  std::uint64_t first_restart = 0;
  run_once(scenario, {.branch = [&](const io_sim::World& world, const coverage::Coverage& reached) {
             if (first_restart == 0 && reached.count("a server restarted") > 0) first_restart = world.events();
             return std::nullopt;
           }});
  Points runs_with_point;
  for (const std::string_view point : coverage::points) runs_with_point.emplace(point, 1'000'000);
  runs_with_point["a server restarted"] = 1;
  EXPECT_EQ(run_with_futures(scenario, {}, {1, std::nullopt}, runs_with_point).at(1).future.value().event,
            first_restart);
}

TEST(Futures, AFailureReplaysFromOneFile) {
  const Scenario scenario = crashing_servers("1s\nexpect: [{eventually: nodes down = 2, within: 55s}]");
  const RunResult failed = run_once(scenario, Seed::parse("1@500.2-30s").value().applied_to({.record = true}));
  ASSERT_EQ(failed.verdict, Verdict::fell);
  EXPECT_LT(failed.virtual_time, 32s);
  const auto file = parse_replay_file(replay_text(scenario, failed, "").value());
  ASSERT_TRUE(file.has_value());
  EXPECT_EQ(run_once(scenario, options_for(file->played)).trace_hash, failed.trace_hash);
}

TEST(Futures, ACampaignDoesNotDependOnItsThreads) {
  const auto tally = [](unsigned jobs) {
    const HuntOptions options{.seeds = 3, .jobs = jobs, .branching = {2, std::nullopt}};
    return hunt({crashing_servers("2m")}, options, [](const Hunted&) {}).tallies.at(0);
  };
  const Tally alone = tally(1);
  EXPECT_EQ(alone.held, 9U);
  EXPECT_EQ(alone.reached.at("a leader was elected"), 9U);
  EXPECT_EQ(tally(3).totals, alone.totals);
}

TEST(Futures, GoOnAfterAFailureOnlyIfAsked) {
  const Scenario scenario = crashing_servers("1s\nexpect: [{eventually: nodes down = 2, within: 10s}]");
  EXPECT_EQ(run_with_futures(scenario, {}, {3, 5s, false}, {}).size(), 2U);
  EXPECT_EQ(run_with_futures(scenario, {}, {3, 5s, true}, {}).size(), 4U);
}

TEST(Futures, AnInterruptedChildStillDeliversItsOutput) {
  const auto child = Child::fork();
  while (child.value().is_this_process())
    if (*child->stop_flag()) child->exit_with("so far");
  const std::atomic<bool> interrupted = true;
  EXPECT_EQ(child->wait(&interrupted).value(), "so far");
}

TEST(Futures, MalformedSeedsAreRefused) {
  for (const char* text : {"", "+1", "1+", "-1", "@1.1", "1@", "1@2", "1@2.", "1@2.3-", "1@2.3-4", "1@2.3-4ms",
                           "1@2.3s", "1@2.3+4", "99999999999999999999"})
    EXPECT_FALSE(Seed::parse(text).has_value()) << text;
}

TEST(Futures, TheDeathOfAChildIsReported) {
  const auto child = Child::fork();
  if (child.value().is_this_process()) std::raise(SIGKILL);
  EXPECT_EQ(child->wait(), std::unexpected(std::string("the process was ended by signal 9")));
}

}  // namespace
}  // namespace simulator::search
