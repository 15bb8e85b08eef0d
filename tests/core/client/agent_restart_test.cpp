// What happens to a client's tasks when its agent restarts, leaves or shuts down.
#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests::agent_restart {
namespace {

using namespace core;

const std::string web = "11111111-aaaa-bbbb-cccc-000000000001";

TEST(ClientRestart, APowerLossLeavesItsFolderWhereItIs) {
  Rig rig;
  rig.run(1s);
  bool is_named = false;
  for (const world::Effect& effect : rig.effects_seen_)
    if (const auto* batch = core::base::get_if<world::DiskBatch>(&effect))
      for (const world::DiskOp& op : batch->ops)
        if (const auto* sync = core::base::get_if<world::SyncDirectory>(&op)) is_named = is_named || sync->path.empty();
  EXPECT_TRUE(is_named);
}

TEST(ClientRestart, ARunningTaskIsFoundAgainAndNothingIsToldOfIt) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  const auto events = rig.events(web);
  rig.crash();
  rig.run(20s);
  rig.boot();
  rig.run(20s);
  EXPECT_EQ(rig.running(web), 1);
  EXPECT_EQ((rig.processes_.at({web, "t"}).size()), 1u);
  EXPECT_EQ(rig.events(web), events);
  rig.stop(web);
  rig.run(1s);
  EXPECT_EQ(rig.running(web), 0);
}

TEST(ClientRestart, RecoversBeforeAskingTheServersForAllocations) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  rig.crash();
  rig.server_failure_ = "rpc error: connect: connection refused";
  rig.boot();
  rig.run(1s);
  EXPECT_EQ(rig.client_->alloc(web)->client_status, model::ClientStatus::running);
}

TEST(ClientRestart, ACrashBetweenStartingAndStartedStartsNoSecondProcess) {
  Rig rig;
  rig.run(1s);
  rig.host_holds_starts_ = true;
  rig.place(web);
  rig.run(1s);
  ASSERT_EQ(rig.running(web), 1);
  rig.crash();
  rig.host_holds_starts_ = false;
  rig.boot();
  rig.run(20s);
  EXPECT_EQ((rig.processes_.at({web, "t"}).size()), 1u);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::running);
  EXPECT_EQ(rig.events(web).back(), "Started: Task started by client");
}

TEST(ClientRestart, ATaskThatEndedMeanwhileIsRestartedByItsPolicy) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  rig.crash();
  rig.exit_task(web, "t", 7);
  rig.boot();
  rig.run(1s);
  EXPECT_EQ(rig.running(web), 0);
  rig.run(30s);
  EXPECT_EQ(rig.running(web), 1);
  EXPECT_EQ(rig.told(web).task_states.at("t").restarts, 1u);
  EXPECT_EQ(rig.events(web)[3], "Terminated: Exit Code: 7");
}

TEST(ClientRestart, ALostTaskWaitsForTheServersAndStartsAgain) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  rig.crash();
  rig.processes_.clear();  // the machine was started anew
  rig.server_failure_ = "rpc error: connect: connection refused";
  rig.boot();
  rig.run(30s);
  EXPECT_EQ(rig.running(web), 0);
  rig.server_failure_.clear();
  rig.run(60s);
  EXPECT_EQ(rig.running(web), 1);
  EXPECT_EQ(rig.events(web)[3],
            "Failed Restoring Task: failed to restore task; will not run until server is contacted");
}

TEST(ClientRestart, AStoppedAllocationIsStoppedByTheNextLifeToo) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  rig.crash();
  rig.boot();
  rig.stop(web);
  rig.run(30s);
  EXPECT_EQ(rig.running(web), 0);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::complete);
}

TEST(ClientRestart, FilesThatCannotBeReadAreToldAndLeftOut) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  rig.crash();
  rig.disk_["client/alloc-" + web] = "garbage";
  rig.boot();
  rig.run(1s);
  EXPECT_EQ(rig.log_lines("could not restore allocation state").size(), 1u);
}

TEST(ClientLeave, MovesItsWorkAwayFirstThenSaysDown) {
  Rig rig;
  rig.run(20s);
  rig.place(web);
  rig.run(1s);
  rig.tell(client::LeaveRequested{});
  rig.run(5s);
  EXPECT_TRUE(rig.left_);
  EXPECT_EQ(rig.running(web), 0);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::complete) << "told before the node is down";
  EXPECT_EQ(rig.calls<wire::rpc::NodeLeave>().size(), 1u);
  EXPECT_EQ(rig.calls<wire::rpc::NodeHeartbeat>().back().second.status, model::NodeStatus::down);
  EXPECT_EQ(rig.client_->deadline(), Instant::never());
}

TEST(ClientLeave, EndsWithinABoundWhenServersAreGone) {
  Rig rig;
  rig.run(20s);
  rig.server_silent_ = true;
  rig.tell(client::LeaveRequested{});
  rig.run(66s);
  EXPECT_TRUE(rig.left_);
}

TEST(ClientLeave, AShutdownLeavesTasksAloneSaveInDevMode) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  rig.tell(client::ShutdownRequested{});
  EXPECT_FALSE(rig.left_) << "it announces its stop first";
  rig.run(100ms);
  EXPECT_TRUE(rig.left_);
  EXPECT_EQ(rig.running(web), 1);

  client::Config config = Rig::default_config();
  config.dev = true;
  config.state_dir.clear();
  Rig dev(config);
  dev.run(1s);
  dev.place(web);
  dev.run(1s);
  ASSERT_EQ(dev.running(web), 1);
  dev.tell(client::ShutdownRequested{});
  EXPECT_FALSE(dev.left_);
  dev.run(1s);
  EXPECT_TRUE(dev.left_);
  EXPECT_EQ(dev.running(web), 0);
}

}  // namespace
}  // namespace tests::agent_restart
