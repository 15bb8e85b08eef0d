// Each story is rehearsed twice from one capture: as a cluster of this program, and as one of HashiCorp's Nomad.
#include <algorithm>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "tests/simulator/rehearse/rehearsed.hpp"
#include "tests/simulator/rehearse/written_trial.hpp"

namespace tests::rehearse {
namespace {

using simulator::rehearse::Outcome;

class NomadDifferences : public WrittenTrial {
 protected:
  void rehearse() {
    simulator::rehearse::Capture capture = captured();
    own_ = rehearsed(trial_, capture);
    capture.hashicorp_version = version_;
    nomad_ = rehearsed(trial_, std::move(capture));
    ASSERT_EQ(own_.error + nomad_.error, "");
    EXPECT_FALSE(printed(own_).contains("HashiCorp")) << printed(own_);
  }

  void expect_doubt(const std::string& words) {
    ASSERT_NO_FATAL_FAILURE(rehearse());
    const auto says_it = [&](const std::string& doubt) { return doubt.contains("HashiCorp") && doubt.contains(words); };
    EXPECT_TRUE(std::ranges::any_of(nomad_.doubts, says_it)) << printed(nomad_);
    EXPECT_NE(verdict_of(nomad_, "web >= 1"), "HELD");
  }

  void expect_no_doubt() {
    ASSERT_NO_FATAL_FAILURE(rehearse());
    EXPECT_TRUE(nomad_.doubts.empty()) << printed(nomad_);
    EXPECT_TRUE(printed(nomad_).contains("HashiCorp's Nomad 2.0.5"));
    EXPECT_EQ(verdict_of(nomad_, "web >= 1"), "HELD");
    EXPECT_EQ(verdict_of(nomad_, "recovered"), "HELD");
  }

  std::string version_ = "2.0.5";
  Outcome own_;
  Outcome nomad_;
};

TEST_F(NomadDifferences, DoNotTouchAPlainNodeLoss) {
  run({});
  run({.id = "agent", .job = "type = \"system\"", .group = ""});
  trial_.killed = first_client_;
  expect_no_doubt();
}

TEST_F(NomadDifferences, DoNotTouchADrainWithRoom) {
  run({});
  trial_.drained = first_client_;
  expect_no_doubt();
}

TEST_F(NomadDifferences, DoNotTouchAPlainUpdate) {
  run({});
  update({.task = new_version});
  expect_no_doubt();
}

TEST_F(NomadDifferences, ADrainStopsAnInstanceThatHasNoRoom) {
  run({.id = "agent", .job = "type = \"system\"", .group = "", .memory_mb = 400});
  run({.memory_mb = 400});
  trial_.drained = first_client_;
  expect_doubt("no room elsewhere");
  EXPECT_NE(verdict_of(own_, "web >= 2"), "FAILED");
  EXPECT_EQ(verdict_of(nomad_, "web >= 2"), "FAILED");
}

TEST_F(NomadDifferences, AnUpdateIgnoresFailingChecks) {
  const std::string group = std::string("count = 2\n") + checked_service;
  run({.group = group});
  trial_.setup.emplace_back("{at: 90s, fail_checks: web}");
  update({.group = group, .task = new_version});
  expect_doubt("without waiting for instances");
  EXPECT_EQ(verdict_of(nomad_, "leader"), "HELD");
}

TEST_F(NomadDifferences, ALowerCountDoesNotWaitForCanaries) {
  run({.group = "count = 3"});
  update({.group = "count = 2\nupdate {\ncanary = 1\nauto_promote = true\n}", .task = new_version});
  expect_doubt("lowers the count of web.g");
}

TEST_F(NomadDifferences, PreemptionChoosesOtherVictims) {
  run({.job = "priority = 80", .memory_mb = 400});
  run({.id = "cache", .job = "priority = 20", .memory_mb = 400});
  trial_.killed = first_client_;
  expect_doubt("those of cache.g");
}

TEST_F(NomadDifferences, ALossDuringADeploymentIsRepairedDifferently) {
  run({});
  update({.task = new_version});
  trial_.killed = first_client_;
  expect_doubt("unfinished or failed deployment");
}

TEST_F(NomadDifferences, ADeploymentWithoutRoomNeverFails) {
  run({});
  update({.memory_mb = 5000});
  expect_doubt("neither fail nor revert");
}

TEST_F(NomadDifferences, ASystemJobLosesItsOldVersionOnAFullNode) {
  run({});
  run({.id = "agent", .job = "type = \"system\"", .group = ""});
  update({.id = "agent", .job = "type = \"system\"", .group = "", .memory_mb = 5000});
  expect_doubt("the old version of agent.g");
}

TEST_F(NomadDifferences, AnOlderReleaseUpdatesSystemJobsBlindly) {
  run({.job = "type = \"system\"", .group = ""});
  update({.job = "type = \"system\"", .group = "", .task = new_version});
  version_ = "1.9.7";
  expect_doubt("without waiting for health");
}

TEST_F(NomadDifferences, AnOlderReleaseFollowsPreventRescheduleOnLost) {
  run({.group = "count = 2\nprevent_reschedule_on_lost = true"});
  trial_.killed = first_client_;
  version_ = "1.9.7";
  expect_doubt("prevent_reschedule_on_lost");
}

TEST_F(NomadDifferences, AnOlderReleaseOverlooksAGroupThatStopsItself) {
  run({.group = "count = 2\nstop_after_client_disconnect = \"10s\""});
  trial_.killed = first_client_;
  version_ = "1.9.7";
  expect_doubt("may not replace web.g");
}

TEST_F(NomadDifferences, ANodeLostWithTheLeaderIsNoticedAfterFiveMinutes) {
  trial_.cluster.replace(trial_.cluster.find("servers: 1"), 10, "servers: 3");
  run({});
  trial_.killed = {"leader + client-1", "leader,client-1"};
  ASSERT_NO_FATAL_FAILURE(rehearse());
  EXPECT_EQ(verdict_of(own_, "recovered"), "HELD") << printed(own_);
  EXPECT_NE(verdict_of(nomad_, "recovered"), "HELD") << printed(nomad_);
}

TEST_F(NomadDifferences, TemplatesFailWithoutServers) {
  run({.task = "template {\ndata = \"{{ nomadService \\\"db\\\" }}\"\ndestination = \"local/db\"\n}"});
  trial_.killed = {"server-1", "leader"};
  expect_doubt("their templates cannot read");
}

TEST_F(NomadDifferences, NomadLacksTheKeysOfThisProgram) {
  run({});
  update({.group = "count = 2\nupdate {\nstart_before_stop = true\n}", .task = new_version});
  expect_doubt("start_before_stop");
}

}  // namespace
}  // namespace tests::rehearse
