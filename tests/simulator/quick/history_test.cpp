// Runs generated workloads on the server logic. The guarantees must hold, and the workloads must be non-trivial.
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "simulator/package/released/quick_history.hpp"

namespace simulator::quick {
namespace {

constexpr std::size_t max_steps = 16;

std::string failure_of(const History& history, const generated::Mix& mix = {}) {
  return play(history, mix).broken ? play(history, mix, Telling::everything).story : "";
}

// RapidCheck shrinks by removing numbers and steps, and by setting numbers to 0, which is the simplest choice.
rc::Gen<Numbers> some_numbers() {
  constexpr int enough = 120;
  return rc::gen::resize(enough, rc::gen::container<Numbers>(rc::gen::inRange<std::uint32_t>(0, 1U << 20)));
}

RC_GTEST_PROP(Histories, KeepEveryPromise, ()) {
  const History history{*some_numbers(),
                        *rc::gen::scale(0.2, rc::gen::container<std::vector<Numbers>>(some_numbers()))};
  RC_ASSERT(failure_of(history) == "");
}

TEST(Histories, KeepEveryPromiseInASeededCampaign) {
  Played sum;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    const History history = draw_history(seed, max_steps);
    const Played played = play(history, {});
    ASSERT_FALSE(played.broken) << "seed " << seed << "\n" << failure_of(cut_down(history, {}));
    sum.requests += played.requests;
    sum.refused += played.refused;
    sum.placed += played.placed;
  }
  // Check that most requests were accepted and that allocations were placed. Otherwise the test would prove nothing.
  EXPECT_LT(sum.refused * 20, sum.requests);
  EXPECT_GT(sum.placed, sum.requests);
}

TEST(Histories, KeepEveryPromiseOnCrowdedNodesAndWithStickyVolumes) {
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    generated::Mix mix;
    mix.with = {"crowding"};
    if (seed % 2 == 0) mix.with.emplace_back("sticky_volumes");
    ASSERT_EQ(failure_of(draw_history(seed, max_steps), mix), "") << "seed " << seed;
  }
}

TEST(Histories, KeepEveryPromiseWithDependenciesLimitsAndQueues) {
  generated::Mix mix;
  mix.with = {"gates"};
  for (std::uint64_t seed = 1; seed <= 300; ++seed)
    ASSERT_EQ(failure_of(draw_history(seed, 2 * max_steps), mix), "") << "seed " << seed;
}

TEST(Histories, KeepEveryPromiseAfterEachStall) {
  generated::Mix mix;
  mix.with = {"stalls"};
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    io_sim::Choices choices(seed);
    const Played played = play(choices, max_steps, mix, Telling::steps);
    ASSERT_FALSE(played.broken) << "seed " << seed << "\n" << played.story;
  }
}

TEST(Histories, BatchWorkStaysDrainedIfTheDrainIsCancelledDuringItsPlan) {
  EXPECT_EQ(failure_of(draw_history(91000192, max_steps)), "");
}

// Plays a seed of `nomad-sim jobs`. `situation` shows that the seed still reaches what it was kept for.
void expect_to_hold(std::uint64_t seed, std::string_view situation, bool with_devices = false) {
  io_sim::Choices choices(seed);
  generated::Mix mix;
  mix.without = {"tight_fits", "chores"};  // these would replace the whole history
  if (!with_devices) mix.without.emplace_back("devices");
  const Played played = play(choices, max_steps, mix, Telling::everything);
  EXPECT_FALSE(played.broken) << played.story;
  EXPECT_TRUE(played.story.contains(situation)) << played.story;
}

TEST(Histories, InstancesThatFilledAFailedVersionsCountAreReplacedUntilAPromotion) {
  expect_to_hold(53015353, "on client-3, version 0: run, pending, replaces");
}

TEST(Histories, AnUpdateNeedNotKnowOfAnAllocStopDuringItsPlan) {
  expect_to_hold(53016217, "version 1: run, running, healthy, migrating");
}

TEST(Histories, ASystemUpdateDoesNotWaitForANodeThatNoLongerMeetsItsConstraints) {
  expect_to_hold(65001891, "set meta.release of client-4 to latest");
}

TEST(Histories, AnUnhealthyDriverStopsNothingOnOtherNodesOfItsClass) {
  expect_to_hold(888005942, "the plugin external of client-4", true);
}

TEST(Histories, AFailedSuccessorIsKeptWhileItsPredecessorRuns) {
  expect_to_hold(601520, "failed, unhealthy, replaces", true);
}

TEST(Histories, ADrainDoesNotWaitForItsOwnPortBesideADistinctProperty) {
  expect_to_hold(758886231, "drain client-2 within 3600s", true);
}

TEST(Histories, ABlockedJobIsPlacedWhenTheLastNodeWithConsulCloses) {
  expect_to_hold(35361, "client-4 is cut off", true);
  expect_to_hold(36348, "drain client-1", true);
}

TEST(Histories, ASystemJobGetsAnotherCanaryWhenTheNodeOfAFailedOneCloses) {
  expect_to_hold(31449, "make client-1 ineligible", true);
}

TEST(Histories, ASystemDeploymentIsCancelledWhenItsLastNodeNoLongerMeetsAVersionConstraint) {
  expect_to_hold(18757, "Cancelled because no node can run the job", true);
}

TEST(Histories, ASeedIsOneRun) {
  const Played first = play(draw_history(7, max_steps), {}, Telling::everything);
  EXPECT_EQ(first.story, play(draw_history(7, max_steps), {}, Telling::everything).story);
  EXPECT_EQ(first.hash, play(draw_history(7, max_steps), {}).hash) << "telling changes nothing";
  EXPECT_NE(first.hash, play(draw_history(8, max_steps), {}).hash);
}

TEST(Histories, TheSimplestStepRunsOneSmallService) {
  const Played played = play({{}, {{}}}, {}, Telling::steps);
  EXPECT_NE(played.story.find("run gen-1: {Type=service"), std::string::npos) << played.story;
  EXPECT_EQ(played.placed, 1U);
  EXPECT_EQ(played.refused, 0U);
}

TEST(Histories, EveryKindOfStepAndBlockIsDrawn) {
  std::string stories;
  for (std::uint64_t seed = 1; seed <= 500; ++seed)
    stories += play(draw_history(seed, max_steps), {}, Telling::steps).story;
  for (const char* text : {"  change ",
                           "  scale ",
                           "  promote ",
                           "  pause ",
                           "  resume ",
                           "  fail ",
                           "  revert ",
                           "  stop gen",
                           "  start ",
                           "  purge gen",
                           "  dispatch ",
                           "  force a launch",
                           "  drain ",
                           "  end the drain",
                           " ineligible",
                           "  stop allocation",
                           "  evaluate ",
                           "  collect garbage",
                           "take the lock",
                           "renew the lock",
                           "release the lock",
                           " crashes",
                           " loses power",
                           " is cut off",
                           " asked to leave",
                           " is back",
                           " as a new node",
                           "turn preemption on",
                           "the leader changes",
                           "Type=sysbatch",
                           "Canary=",
                           "AutoRevert",
                           "StopOnClientAfter",
                           "distinct_hosts",
                           "Spreads",
                           "Lifecycle",
                           "ProhibitOverlap=true",
                           "FAULT=checks"})
    EXPECT_NE(stories.find(text), std::string::npos) << text;
}

TEST(Histories, AMixLeavesOutWhatItDoesNotName) {
  const generated::Mix mix{.types = {"system"}, .drivers = {}, .without = {"drain", "power_loss"}};
  std::string stories;
  for (std::uint64_t seed = 1; seed <= 100; ++seed)
    stories += play(draw_history(seed, max_steps), mix, Telling::steps).story;
  EXPECT_NE(stories.find("Type=system"), std::string::npos);
  for (const char* text : {"Type=service", "Type=batch", "Type=sysbatch", "  drain ", " loses power"})
    EXPECT_EQ(stories.find(text), std::string::npos) << text;
}

}  // namespace
}  // namespace simulator::quick
