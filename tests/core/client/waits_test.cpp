// Tests the client's pending operations: which time out, which wait forever, and how they are reported.
#include <algorithm>

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

bool has_line(const std::vector<std::string>& lines, std::string_view part) {
  return std::ranges::any_of(lines, [&](const std::string& line) { return line.contains(part); });
}

bool is_waiting_for(const Rig& rig, std::string_view what) {
  return std::ranges::any_of(rig.client_->waits(), [&](const parts::Waiting& one) { return one.what == what; });
}

TEST(Waits, AWriteThatHangsIsNeitherDoneNorFailed) {
  Rig rig;
  rig.run(20s);
  rig.disk_hangs_ = true;
  rig.place("a");
  rig.run(10min);
  EXPECT_TRUE(is_waiting_for(rig, "the disk to store the state of allocation a"));
  // The write and the probe of the disk are logged after one, two, four and eight minutes.
  EXPECT_EQ(rig.log_lines("still waiting").size(), 8U);
  EXPECT_EQ(rig.log_lines("this node is impaired, and takes no new work").size(), 1U);
  EXPECT_TRUE(has_line(rig.log_lines("still waiting"), "for=the disk to store the state of allocation a waited=1m0s"));
  EXPECT_TRUE(rig.log_lines("error persisting local allocation state").empty());
  EXPECT_TRUE(rig.dirs_.empty());
  EXPECT_EQ(rig.told("a").client_status, core::model::ClientStatus::pending);
  rig.disk_hangs_ = false;
  rig.run(1s);
  EXPECT_EQ(rig.running("a"), 1);
  EXPECT_FALSE(is_waiting_for(rig, "the disk to store the state of allocation a"));
}

TEST(Waits, AStartThatHangsIsLoggedAndNotRepeated) {
  Rig rig;
  rig.run(20s);
  rig.host_holds_starts_ = true;
  rig.place("a");
  rig.run(6min);
  const std::string what = "the raw_exec driver to start task \"t\" of allocation a";
  EXPECT_TRUE(is_waiting_for(rig, what));
  EXPECT_TRUE(has_line(rig.log_lines("still waiting"), what));
  ASSERT_EQ(rig.processes_.at({"a", "t"}).size(), 1U);
  rig.tell(world::TaskStarted{{"a", "t"}, rig.processes_.at({"a", "t"})[0].handle});
  rig.run(1s);
  EXPECT_FALSE(is_waiting_for(rig, what));
  EXPECT_EQ(rig.told("a").client_status, model::ClientStatus::running);
}

TEST(Waits, AProgramThatOutlivesItsTimeoutIsEnded) {
  Rig rig;
  rig.has_plugins_ = true;
  rig.crash();
  rig.boot();
  rig.run(20s);
  rig.programs_hang_ = true;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].networks.emplace_back().mode = "bridge";
  rig.place("a", job);
  rig.run(61s);
  EXPECT_TRUE(has_line(rig.log_lines("failed to configure network"),
                       "timed out after 1m0s waiting for sh to change the network of allocation a"));
  EXPECT_TRUE(std::ranges::any_of(rig.effects_seen_,
                                  [](const auto& one) { return core::base::holds_alternative<world::EndWork>(one); }));
  EXPECT_EQ(rig.running("a"), 0);
}

TEST(Waits, ASilentServerIsNamedInTheLog) {
  Rig rig;
  rig.run(20s);
  rig.server_silent_ = true;
  rig.run(20s);
  EXPECT_TRUE(has_line(rig.log_lines("error heartbeating. retrying"),
                       "timed out after 3s waiting for a server to respond to the heartbeat"));
}

// If the max_run_duration timer outlived its allocation, it would keep waking the agent forever.
TEST(Waits, TheRunLimitEndsWithTheAllocation) {
  Rig rig;
  rig.run(20s);
  model::Job job = Rig::job_of({Rig::task("t")}, "batch");
  job.task_groups[0].max_run_duration = 1min;
  rig.place("a", job);
  rig.run(10s);
  rig.stop("a");
  rig.run(2min);
  EXPECT_EQ(rig.told("a").client_description, "All tasks have completed");
  EXPECT_GT(rig.client_->deadline(), rig.now_.instant);
}

TEST(Waits, TheShutdownDelayEndsWithTheTasks) {
  Rig rig;
  rig.run(20s);
  model::Job job = Rig::job_of({Rig::task("t")}, "batch");
  job.task_groups[0].shutdown_delay = 1min;
  rig.place("a", job);
  rig.run(10s);
  rig.stop("a");
  rig.run(10s);
  ASSERT_EQ(rig.running("a"), 1);
  rig.exit_task("a", "t", 0);
  rig.run(2min);
  EXPECT_EQ(rig.told("a").client_status, model::ClientStatus::complete);
  EXPECT_GT(rig.client_->deadline(), rig.now_.instant);
}

}  // namespace
}  // namespace tests
