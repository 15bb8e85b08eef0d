// Tests how the client restores tasks and directories after an agent restart and after a reboot.
#include <algorithm>

#include <gtest/gtest.h>

#include "core/client/servers/stranded.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;
using FolderMode = core::world::MakeAllocDir::Mode;

/// A running batch task that must not be restarted.
class Reboot : public testing::Test {
 protected:
  void SetUp() override {
    core::model::Task work = Rig::task("t");
    work.restart_policy = core::model::RestartPolicy{.attempts = 0, .interval = 1h, .delay = 3s, .mode = "fail"};
    rig.run(1s);
    rig.place("a1", Rig::job_of({work}, "batch"));
  }
  Process& process() { return rig.processes_.at({"a1", "t"}).back(); }
  /// Makes the task exit with code 0 while the agent is down.
  void end_unseen(bool interrupted) {
    rig.crash();
    process().running = false;
    process().end = {.key = {"a1", "t"}, .interrupted = interrupted};
  }
  void start_agent(const std::string& boot_id) {
    rig.boot_id_ = boot_id;
    rig.forget_history();
    rig.boot();
    rig.run(20s);
  }
  template <class Effect>
  std::vector<Effect> seen() const {
    std::vector<Effect> out;
    for (const auto& effect : rig.effects_seen_)
      if (const auto* const one = core::base::get_if<Effect>(&effect)) out.push_back(*one);
    return out;
  }

  Rig rig;
};

TEST_F(Reboot, WorkThatTheShutdownHasInterruptedRunsAgain) {
  rig.run(10s);
  end_unseen(true);
  start_agent("second");
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.told("a1").client_status, core::model::ClientStatus::running);
}

TEST_F(Reboot, WorkThatHadFinishedBeforeIsComplete) {
  rig.run(10s);
  end_unseen(false);
  start_agent("second");
  EXPECT_EQ(rig.told("a1").client_status, core::model::ClientStatus::complete);
}

TEST_F(Reboot, AnEndThatAnOlderSupervisorRecordedInAnEarlierBootIsNoResult) {
  rig.reports_shutdown_ = false;
  rig.run(10s);
  end_unseen(false);
  start_agent("second");
  EXPECT_EQ(rig.running("a1"), 1);
}

TEST_F(Reboot, AnEndThatAnOlderSupervisorRecordedInThisBootIsTheResult) {
  rig.reports_shutdown_ = false;
  rig.run(10s);
  end_unseen(false);
  start_agent("boot");
  EXPECT_EQ(rig.told("a1").client_status, core::model::ClientStatus::complete);
}

TEST_F(Reboot, AnInterruptionThatTheAgentSeesUsesUpNoAttempt) {
  rig.run(10s);
  process().running = false;
  rig.tell(core::world::TaskExited{.key = {"a1", "t"}, .interrupted = true});
  rig.run(2s);
  EXPECT_EQ(rig.running("a1"), 0) << "the restart delay holds";
  rig.run(2s);
  EXPECT_EQ(rig.running("a1"), 1);
}

TEST_F(Reboot, ATaskThatRunsOnGetsItsLimitsAgainAndAGuardianIfItsSupervisorIsOlder) {
  rig.reports_shutdown_ = false;
  rig.run(10s);
  EXPECT_TRUE(seen<core::world::AdjustTask>().empty());
  rig.crash();
  start_agent("boot");
  const auto adjusted = seen<core::world::AdjustTask>();
  ASSERT_EQ(adjusted.size(), 1U);
  ASSERT_TRUE(adjusted[0].stop.has_value());
  EXPECT_EQ(adjusted[0].stop.value_or(core::world::TaskStop{}).signal, "SIGINT");
}

TEST_F(Reboot, NoTaskStartsUntilItsFolderIsRestored) {
  rig.run(10s);
  end_unseen(true);
  rig.dir_error_ = true;
  start_agent("second");
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.told("a1").client_status, core::model::ClientStatus::pending);

  rig.crash();
  start_agent("second");
  ASSERT_GT(seen<core::world::MakeAllocDir>().size(), 1U) << "it is tried again";
  EXPECT_EQ(seen<core::world::MakeAllocDir>()[0].mode, FolderMode::reboot) << "the reboot is not forgotten";
  rig.dir_error_ = false;
  rig.run(10s);
  EXPECT_EQ(rig.running("a1"), 1);

  rig.crash();
  start_agent("second");
  EXPECT_EQ(seen<core::world::MakeAllocDir>().at(0).mode, FolderMode::restore);
}

TEST(AddressesAfterBoot, AreUnknownUntilOneIsRoutable) {
  core::world::HostFingerprinted host;
  host.interfaces = {{.device = "lo", .addresses = {"127.0.0.1/8", "::1/128"}},
                     {.device = "eth0", .addresses = {"fe80::1/64", "169.254.3.4/16"}}};
  EXPECT_TRUE(core::client::addresses_of(host).empty());
  host.interfaces.back().addresses.emplace_back("10.0.0.7/24");
  EXPECT_EQ(core::client::addresses_of(host).size(), 5U);
}

}  // namespace
}  // namespace tests
