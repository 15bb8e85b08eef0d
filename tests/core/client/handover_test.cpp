// Tests when a replacement allocation may start, and when an allocation stops because no server is reachable.
#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

// A node with 1000 MB. The allocation "old" uses 800 MB and takes its full 5 s kill timeout to stop.
struct Handover : testing::Test {
  Rig rig{small_node()};

  static client::Config small_node() {
    client::Config config = Rig::default_config();
    config.memory_total_mb = 1000;
    return config;
  }
  Handover() {
    rig.run(2s);
    place("old", 800).allocated_resources.tasks["t"].cpu.reserved_cores = {1};
    rig.run(2s);
    rig.processes_.at({"old", "t"}).back().ignores_signals = true;
  }
  model::Allocation& place(const std::string& id, std::int64_t memory_mb) {
    rig.place(id);
    rig.placed(id).allocated_resources.tasks["t"].memory.memory_mb = memory_mb;
    return rig.placed(id);
  }
  void expect_to_wait(const std::string& id) {
    rig.run(3s);
    EXPECT_EQ(rig.running("old"), 1);
    EXPECT_EQ(rig.running(id), 0);
    rig.run(20s);
    EXPECT_EQ(rig.running("old"), 0);
    EXPECT_EQ(rig.running(id), 1);
  }
};

TEST_F(Handover, WaitsForMemoryOnlyWhereItIsNeeded) {
  rig.stop("old");
  place("big", 800);
  place("small", 100);
  rig.run(1s);
  EXPECT_EQ(rig.running("small"), 1);
  expect_to_wait("big");
}

TEST_F(Handover, WaitsForACore) {
  rig.stop("old");
  place("new", 10).allocated_resources.tasks["t"].cpu.reserved_cores = {1};
  expect_to_wait("new");
}

TEST_F(Handover, DoesNotWaitForAPortThatBothShare) {
  for (const char* const id : {"one", "other"}) {
    model::AllocatedSharedResources& shared = place(id, 10).allocated_resources.shared;
    shared.networks.emplace_back().reserved_ports = {{"http", 8080, 0, "", true}};
    shared.ports = {{"http", 8080, 0, "10.0.0.1"}};
  }
  rig.run(3s);
  EXPECT_EQ(rig.running("one") + rig.running("other"), 2);
}

TEST_F(Handover, WaitsForThePreemptedOverARestartOfTheAgent) {
  rig.stop("old");
  place("new", 10).preempted_allocations = {"old"};
  rig.run(1s);
  rig.crash();
  rig.boot();
  expect_to_wait("new");
}

TEST_F(Handover, DoesNotWaitWhereNothingIsEnding) {
  place("new", 800);
  rig.run(1s);
  EXPECT_EQ(rig.running("new"), 1);
}

TEST_F(Handover, WaitsForAnotherNodeOverARestartOfTheAgent) {
  rig.set_waiting({"new"});
  place("new", 10).previous_allocation = "elsewhere";
  rig.run(5s);
  EXPECT_LE(rig.calls<wire::rpc::NodeAllocsWanted>().back().second.max_wait, 1s);
  rig.crash();
  rig.boot();
  rig.run(5s);
  EXPECT_EQ(rig.running("new"), 0);
  rig.set_waiting({});
  rig.run(1s);
  EXPECT_EQ(rig.running("new"), 1);
  EXPECT_GE(rig.calls<wire::rpc::NodeAllocsWanted>().back().second.max_wait, 1min);
}

// The allocation "a1" may keep running for one minute after the client loses contact with the servers.
struct StopOnClientAfter : testing::Test {
  Rig rig;
  StopOnClientAfter() {
    model::Job job = Rig::job_of({Rig::task("t")});
    job.task_groups[0].disconnect.emplace().stop_on_client_after = 60s;
    rig.run(2s);
    rig.place("a1", job);
    rig.run(10min);
  }
};

TEST_F(StopOnClientAfter, IsNotPutOffByRestartsOfTheAgent) {
  rig.server_silent_ = true;
  for (int life = 0; life < 3; ++life) {
    EXPECT_EQ(rig.running("a1"), 1);
    rig.crash();
    rig.boot();
    rig.run(26s);
  }
  EXPECT_EQ(rig.running("a1"), 0) << "78 s are more than a TTL and the minute";
}

TEST_F(StopOnClientAfter, SparesTasksWhenARestartedAgentReachesTheServers) {
  rig.crash();
  rig.now_.instant += 2min;
  rig.now_.wall = rig.now_.wall + 2min;
  rig.boot();
  rig.run(2min);
  EXPECT_EQ(rig.running("a1"), 1);
}

TEST_F(StopOnClientAfter, StopsATaskAtOnceAfterALongSuspension) {
  model::Job job = *rig.placed("a1").job;
  job.task_groups[0].shutdown_delay = job.task_groups[0].tasks[0].shutdown_delay = 1min;
  rig.place("slow", job);
  rig.run(1s);
  rig.server_silent_ = true;
  rig.tell(client::StoodStill{61s});
  rig.run(1ms);
  EXPECT_EQ(rig.running("a1") + rig.running("slow"), 0);
}

TEST_F(StopOnClientAfter, AddsAShorterSuspensionToTheSilence) {
  rig.server_silent_ = true;
  rig.tell(client::StoodStill{30s});
  rig.run(10s);
  EXPECT_EQ(rig.running("a1"), 1);
  rig.run(21s);
  EXPECT_EQ(rig.running("a1"), 0);
}

TEST_F(StopOnClientAfter, TakesNoAnswerJustAfterASuspensionForContact) {
  rig.tell(client::StoodStill{30s});
  rig.run(1s);
  rig.server_silent_ = true;
  rig.run(30s);
  EXPECT_EQ(rig.running("a1"), 0);
}

TEST_F(StopOnClientAfter, SparesTasksWhenTheServersAnswerAfterASuspension) {
  for (int pause = 0; pause < 5; ++pause) {
    rig.tell(client::StoodStill{44s});
    rig.run(4s);
  }
  EXPECT_EQ(rig.running("a1"), 1);
}

TEST_F(StopOnClientAfter, SparesTasksAfterShortPausesAndStepsOfTheWallClock) {
  model::Job job = *rig.placed("a1").job;
  job.task_groups[0].disconnect->stop_on_client_after = 1s;
  rig.place("touchy", job);
  for (int pause = 0; pause < 30; ++pause) {
    rig.run(7s);
    rig.now_.wall = rig.now_.wall + 1h;
    rig.tell(client::StoodStill{4s});
  }
  EXPECT_EQ(rig.running("a1") + rig.running("touchy"), 2);
}

TEST_F(StopOnClientAfter, FailsBatchWorkThatItCutsShort) {
  model::Job job = Rig::job_of({Rig::task("t")}, "batch");
  job.task_groups[0].disconnect.emplace().stop_on_client_after = 60s;
  rig.place("sums", job);
  rig.run(1s);
  rig.server_failure_ = "No cluster leader";
  rig.run(2min);
  rig.server_failure_.clear();
  rig.run(2min);
  EXPECT_EQ(rig.running("sums"), 0);
  EXPECT_EQ(rig.told("sums").client_status, model::ClientStatus::failed);
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::complete);
}

TEST(LeavingClient, DoesNotWaitForSystemJobsThatAreToStay) {
  client::Config config = Rig::default_config();
  config.leave = {.deadline = 10min, .force = false, .ignore_system_jobs = true};
  Rig rig(config);
  rig.run(20s);
  rig.place("web");
  rig.place("logs", Rig::job_of({Rig::task("t")}, "system"));
  rig.run(1s);
  rig.tell(client::LeaveRequested{});
  rig.run(5s);
  EXPECT_EQ(rig.calls<wire::rpc::NodeLeave>().at(0).second.deadline, 10min);
  EXPECT_TRUE(rig.left_);
  EXPECT_EQ(rig.running("web"), 0);
  EXPECT_EQ(rig.running("logs"), 1);
}

}  // namespace
}  // namespace tests
