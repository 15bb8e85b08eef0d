// What holds in one run only by chance is unproven, and what cannot go otherwise is not.
#include <string>

#include <gtest/gtest.h>

#include "tests/simulator/rehearse/rehearsed.hpp"
#include "tests/simulator/rehearse/written_trial.hpp"

namespace tests::rehearse {
namespace {

constexpr const char* reads_web =
    "template {\ndata = \"{{ nomadService \\\"web\\\" }}\"\ndestination = \"local/web\"\n";

class Chance : public WrittenTrial {
 protected:
  void expect_verdict(const std::string& expectation, const std::string& verdict, const std::string& words = "") {
    trial_.expectations = {expectation};
    const auto outcome = rehearsed(trial_, captured());
    ASSERT_EQ(outcome.error, "");
    EXPECT_EQ(verdict_of(outcome, expectation), verdict) << printed(outcome);
    EXPECT_TRUE(printed(outcome).contains(words)) << printed(outcome);
  }

  // Both jobs begin on the first client, which is then lost. The others have 1,000 and `spare_mb` MB.
  void lose_two_jobs(int spare_mb) {
    trial_.cluster = fmt::format(
        "cluster:\n  servers: 1\n  clients:\n    - {{count: 1, class: first, machine: {{memory_mb: 9000}}}}\n"
        "    - {{count: 1, machine: {{memory_mb: 1000}}}}\n    - {{count: 1, machine: {{memory_mb: {}}}}}\n",
        spare_mb);
    const std::string group = "affinity {\nattribute = \"${node.class}\"\nvalue = \"first\"\nweight = 100\n}";
    run({.id = "large", .job = "priority = 90", .group = group, .memory_mb = 800});
    run({.id = "small", .group = group, .memory_mb = 300});
    trial_.killed = first_client_;
  }
};

TEST_F(Chance, ASmallJobMayTakeTheOnlyPlaceOfALargeOne) {
  lose_two_jobs(400);
  expect_verdict("room", "UNPROVEN", "large.g may not fit");
}

TEST_F(Chance, TwoJobsFitInAnyOrderOnTwoLargeNodes) {
  lose_two_jobs(1000);
  expect_verdict("room", "HELD");
}

TEST_F(Chance, AnUpdateMayMeetALostNodeAtAnyInstance) {
  run({.group = "count = 6"});
  update({.group = "count = 6", .task = new_version});
  trial_.killed = first_client_;
  expect_verdict("web >= 1", "UNPROVEN", "Until the servers notice the lost node");
}

TEST_F(Chance, AStatedStartTimeLeavesTheStopTimeUnknown) {
  const std::string slow = "kill_timeout = \"25s\"\n";
  run({.group = "count = 1", .task = slow});
  update({.group = "count = 1", .task = slow + new_version});
  trial_.stated_starts["web"] = std::chrono::seconds(1);
  expect_verdict("recovered within 10s", "UNPROVEN", "up to kill_timeout");
}

TEST_F(Chance, InstancesThatAreStillStartingDoNotServeYet) {
  trial_.tasks = {"web: {starts_in: 1m}"};
  run({}, 100);
  trial_.killed = first_client_;
  expect_verdict("web >= 1", "UNPROVEN", "are being started");
}

TEST_F(Chance, ARestartMayAlreadyBeDue) {
  run({.id = "proxy", .task = std::string(reads_web) + "}"});
  run({.group = checked_service}, 104);
  trial_.killed = {"server-1", "leader"};
  expect_verdict("proxy >= 2", "UNPROVEN", "Instances of proxy.g are being started");
}

TEST_F(Chance, BatchWorkMayEnd) {
  run({.id = "report", .job = "type = \"batch\""});
  trial_.killed = first_client_;
  expect_verdict("report >= 1", "UNPROVEN", "may end at any time");
}

}  // namespace
}  // namespace tests::rehearse
