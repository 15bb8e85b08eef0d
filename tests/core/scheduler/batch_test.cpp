// Tests when batch allocations count as complete and when they run again.
#include <gtest/gtest.h>

#include "core/model/stop_reason.hpp"
#include "core/scheduler/batch_work.hpp"
#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;
using model::ClientStatus;

struct BatchWork : testing::Test, WebJob {
  Alloc first;

  BatchWork() {
    world.add_nodes(2);
    world.run(batch(1));
    first = of_release("a").at(0);
    world.report(first->id, ClientStatus::running);
  }
  void stop_by_operator(const std::string& id, bool reschedule) {
    model::DesiredTransition stop;
    stop.migrate = true;
    stop.reschedule = reschedule;
    wish(id, stop);
    report_killed(id);
    evaluate();
  }
  /// Drains the allocation's node, and completes the drain before any evaluation runs.
  void drain_to_the_end(const Alloc& alloc) {
    world.now = world.now + 1s;
    state::DrainNode command{.node_id = alloc->node_id, .drain = model::DrainStrategy{}, .time = world.now};
    world.apply(command);
    model::DesiredTransition migrate;
    migrate.migrate = true;
    world.apply(state::UpdateDesiredTransition{{{alloc->id, migrate}}, {}, world.now});
    command.drain.reset();
    command.complete = true;
    world.apply(command);
  }
};

TEST_F(BatchWork, IsNotPlacedAgainAfterADrain) {
  drain(first, 0s);
  evaluate();
  EXPECT_EQ(live(), "");
  set_node(first->node_id, model::NodeStatus::down);
  evaluate();
  report_killed(first->id);
  evaluate();
  EXPECT_EQ(world.allocs("web").size(), 1U);
  EXPECT_EQ(job_status(), model::JobStatus::dead);
}

TEST_F(BatchWork, ThatHasEndedIsMarkedToStopWhenItsGroupIsScaledToZero) {
  world.report(first->id, ClientStatus::complete);
  world.run(batch(0));
  EXPECT_EQ(world.state.alloc(first->id)->desired_status, model::DesiredStatus::stop);
  EXPECT_EQ(world.state.alloc(first->id)->client_status, ClientStatus::complete);
}

TEST_F(BatchWork, RunsElsewhereWhenItsAgentLeaves) {
  state::DrainNode leave;
  leave.node_id = first->node_id;
  leave.drain.emplace();
  leave.meta["message"] = scheduler::leave_drain_message;
  world.apply(leave);
  drain(first, 0s);
  EXPECT_EQ(live(), "0:a");
}

TEST_F(BatchWork, IsMovedAtOnceByARestart) {
  stop_by_operator(first->id, false);
  EXPECT_EQ(live(), "0:a");
}

TEST_F(BatchWork, FollowsItsReschedulePolicyWhenAnOperatorAsksForThat) {
  stop_by_operator(first->id, true);
  EXPECT_EQ(live(), "");
  pass_time(30s);
  ASSERT_EQ(live(), "0:a");
  stop_by_operator(of_release("a")[0]->id, true);
  pass_time(1h);
  EXPECT_EQ(live(), "") << "it had one attempt";
}

TEST_F(BatchWork, RunsAgainAfterAPreemptionOnlyIfItWasKilled) {
  state::ApplyPlanResult plan;
  plan.stops.push_back({first->id, first->node_id, "Preempted", ClientStatus::pending, ""});
  world.apply(plan);
  const World before = world;
  world.report(first->id, ClientStatus::complete);
  evaluate();
  EXPECT_EQ(live(), "");
  world = before;
  report_killed(first->id);
  evaluate();
  EXPECT_EQ(live(), "0:a");
}

TEST_F(BatchWork, RunsAgainIfItWasKilledByAStopThatARestoreHasUndone) {
  report_killed(first->id);
  evaluate();
  EXPECT_EQ(live(), "0:a");
}

TEST_F(BatchWork, IsDoneWhenTheOriginalEndedWellOnALostNode) {
  set_node(first->node_id, model::NodeStatus::down);
  world.report(first->id, ClientStatus::complete);
  crash(of_release("a").at(0)->id);
  pass_time(1h);
  EXPECT_EQ(world.allocs("web").size(), 2U);
}

TEST_F(BatchWork, IsNotEndedByTheDrainOfASilentNodeFromWhichItHasMoved) {
  model::Job job = batch(1);
  job.task_groups[0].disconnect.emplace().lost_after = 1h;
  world.run(job);
  set_node(first->node_id, model::NodeStatus::disconnected);
  pass_time(30s);
  const Alloc second = world.state.alloc(world.state.alloc(first->id)->next_allocation);
  ASSERT_NE(second, nullptr);
  world.report(second->id, ClientStatus::running);
  drain(world.state.alloc(first->id), 0s);
  EXPECT_FALSE(world.state.alloc(second->id)->terminal());
}

TEST_F(BatchWork, IsNotPlacedAgainAfterTheDrainOfADisconnectedNode) {
  model::Job job = batch(1);
  job.task_groups[0].disconnect.emplace().lost_after = 1h;
  job.task_groups[0].disconnect->replace = false;
  world.run(job);
  set_node(first->node_id, model::NodeStatus::disconnected);
  drain_to_the_end(first);
  evaluate();
  EXPECT_EQ(model::stop_reason(*world.state.alloc(first->id)), model::StopReason::drained);
  EXPECT_EQ(world.allocs("web").size(), 1U);
}

TEST_F(BatchWork, IsNotEndedByADrainThatCompletedBeforeItWasPlaced) {
  state::DrainNode command{.node_id = first->node_id, .drain = model::DrainStrategy{}, .time = world.now + -1h};
  world.apply(command);
  command.drain.reset();
  command.complete = command.mark_eligible = true;
  world.apply(command);
  stop_by_operator(first->id, false);
  EXPECT_EQ(world.allocs("web").size(), 2U);
}

}  // namespace
