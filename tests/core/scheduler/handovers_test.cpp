// Tests `start_before_stop` in updates and migrations.
#include <gtest/gtest.h>

#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;

struct StartBeforeStop : testing::Test, WebJob {
  model::Job job = service(1, "a");
  model::TaskGroup& group = job.task_groups[0];
  Alloc old;

  StartBeforeStop() {
    group.update->start_before_stop = true;
    group.migrate = model::MigrateStrategy{1, "checks", 10s, 5min, true};
  }
  void start_on(int nodes, bool are_current = true) {
    for (int i = 0; i < nodes; ++i) {
      model::Node node = make_node("n" + std::to_string(i));
      if (are_current) node.attributes[model::handover_attribute] = "true";
      world.add(node);
    }
    world.run(job);
    for (const Alloc& alloc : world.live("web")) runs(alloc, true);
    old = of_release("a").at(0);
  }
  model::Evaluation release(const std::string& name) {
    group.tasks[0].env["RELEASE"] = name;
    return world.run(job);
  }
  void runs(const Alloc& which, std::optional<bool> healthy, bool checks_pass = true) {
    model::Allocation alloc = *which;
    alloc.client_status = model::ClientStatus::running;
    alloc.task_states["server"].state = model::TaskRunState::running;
    alloc.task_states["server"].started_at = world.now;
    alloc.deployment_status = model::AllocDeploymentStatus{.healthy = healthy};
    alloc.unhealthy_checks.assign(checks_pass ? 0 : 1, {"web", "alive"});
    world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    evaluate();
  }
  void fetched(model::Allocation alloc) {
    alloc.task_states["server"].prefetched = true;
    world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    evaluate();
  }
  Alloc next() const { return world.state.alloc(world.state.alloc(old->id)->next_allocation); }
  bool old_runs() const { return !world.state.alloc(old->id)->terminal(); }
};

TEST_F(StartBeforeStop, WaitsForHealthAndPassingChecks) {
  start_on(1);
  release("b");
  runs(next(), std::nullopt);
  runs(next(), true, false);
  EXPECT_EQ(live(), "0:a 0:b");
  runs(next(), true);
  EXPECT_EQ(live(), "0:b");
  EXPECT_EQ(deployment().status, model::DeploymentStatus::successful);
}

TEST_F(StartBeforeStop, KeepsTheOldAllocationThroughAFailureAndARevert) {
  start_on(1);
  release("b");
  set_deployment(model::DeploymentStatus::failed);
  EXPECT_EQ(live(), "0:a");
  EXPECT_EQ(next(), nullptr);
  release("c");
  release("d");
  EXPECT_EQ(live(), "0:a 0:d");
  release("a");
  EXPECT_EQ(live(), "0:a");
  EXPECT_TRUE(old_runs());
}

TEST_F(StartBeforeStop, WaitsForTheRoomOfAnEarlierHandover) {
  group.count = 2;
  group.update->max_parallel = 2;
  group.tasks[0].resources->memory_mb = 2500;
  start_on(1);
  EXPECT_TRUE(release("b").failed_tg_allocs.empty());
  EXPECT_EQ(live(), "0:a 0:b 1:a");
  runs(next(), true);
  ASSERT_EQ(live(), "0:b 1:a 1:b");
  EXPECT_TRUE(of_release("b").at(1)->handover->overlaps());
}

TEST_F(StartBeforeStop, OnlyFetchesFirstWithoutRoomForBoth) {
  group.tasks[0].resources->memory_mb = 5000;
  start_on(1);
  release("b");
  ASSERT_EQ(live(), "0:a 0:b");
  EXPECT_FALSE(next()->handover->overlaps());
  set_deployment(model::DeploymentStatus::paused);
  fetched(*next());
  EXPECT_TRUE(old_runs());
  set_deployment(model::DeploymentStatus::running);
  EXPECT_EQ(live(), "0:b");
}

TEST_F(StartBeforeStop, LetsAnotherJobUpdateInPlaceWhileItFetches) {
  group.tasks[0].resources->memory_mb = 5000;
  start_on(1);
  model::Job other = make_job("other", 1);
  world.run(other);
  release("b");
  other.priority += 1;
  EXPECT_TRUE(world.run(other).failed_tg_allocs.empty());
  ASSERT_EQ(world.allocs("other").size(), 1U);
  EXPECT_EQ(world.allocs("other").at(0)->job->version, 1U);
}

TEST_F(StartBeforeStop, NeverOverlapsOnAStickyDisk) {
  group.ephemeral_disk->sticky = true;
  start_on(3);
  release("b");
  EXPECT_EQ(next()->handover->obstacle, "the ephemeral disk is passed on to the replacement");
  EXPECT_EQ(next()->node_id, old->node_id);
}

TEST_F(StartBeforeStop, StopsFirstOnTheSameOlderClient) {
  start_on(1, false);
  release("b");
  EXPECT_EQ(live(), "0:b");
  EXPECT_FALSE(next()->handover);
}

TEST_F(StartBeforeStop, DoesNotRescheduleAnOldAllocationThatDies) {
  start_on(1);
  release("b");
  crash(old->id);
  pass_time(1min);
  EXPECT_EQ(live(), "0:b");
}

TEST_F(StartBeforeStop, ReschedulesTheReplacementUntilTheDrainDeadline) {
  start_on(2);
  drain(old, 2min);
  crash(next()->id);
  pass_time(1min);
  ASSERT_EQ(live(), "0:a 0:a");
  EXPECT_TRUE(next()->reschedule_tracker);
  pass_time(2min);
  evaluate();
  EXPECT_EQ(live(), "0:a");
  EXPECT_FALSE(old_runs());
}

TEST_F(StartBeforeStop, AcceptsAReplacementThatServesAfterItsHealthyDeadline) {
  start_on(2);
  drain(old, 1h);
  runs(next(), false, false);
  runs(next(), false);
  EXPECT_TRUE(old_runs());
  pass_time(10s);
  evaluate();
  EXPECT_FALSE(old_runs());
}

TEST_F(StartBeforeStop, DoesNotLetASickServiceBlockADrain) {
  start_on(2);
  runs(old, true, false);
  drain(old, 1h);
  EXPECT_TRUE(old_runs());
  runs(next(), false, false);
  EXPECT_FALSE(old_runs());
}

TEST_F(StartBeforeStop, AllocStopWaitsUnlessItSkipsTheShutdownDelay) {
  start_on(1);
  model::DesiredTransition stop;
  stop.migrate = true;
  wish(old->id, stop);
  EXPECT_EQ(live(), "0:a 0:a");
  stop.no_shutdown_delay = true;
  wish(old->id, stop);
  EXPECT_FALSE(old_runs());
}

}  // namespace
