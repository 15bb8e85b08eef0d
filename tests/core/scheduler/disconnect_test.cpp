// Tests the `disconnect` block for allocations on unresponsive nodes.
#include <gtest/gtest.h>

#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;
using model::ClientStatus;
using model::NodeStatus;

struct SilentNode : testing::Test, WebJob {
  model::Job job = service(1, "a");
  Alloc original;

  model::DisconnectStrategy& disconnect() {
    auto& block = job.task_groups[0].disconnect;
    return block ? *block : block.emplace();
  }
  /// Runs the job on n0, which then stops sending heartbeats. If `spare` is set, n1 has free capacity.
  void start(NodeStatus silent, bool spare = true) {
    world.add_nodes(1);
    world.run(job);
    report_all_healthy();
    evaluate();
    original = of_release("a").at(0);
    if (spare) world.add(make_node("n1"));
    set_node("n0", silent);
  }
  void come_back() {
    set_node("n0", NodeStatus::ready);
    world.report(original->id, ClientStatus::running);
    evaluate();
  }
  ClientStatus status() const { return world.state.alloc(original->id)->client_status; }
  Alloc replacement() const { return world.state.alloc(world.state.alloc(original->id)->next_allocation); }
};

TEST_F(SilentNode, IsReplacedAsTheReschedulePolicySaysAndLostInTheEnd) {
  disconnect().lost_after = 1h;
  start(NodeStatus::disconnected);
  pass_time(28s);
  EXPECT_EQ(live(), "0:a");
  pass_time(2s);
  EXPECT_EQ(live(), "0:a 0:a");
  EXPECT_EQ(status(), ClientStatus::unknown);
  pass_time(1h);
  EXPECT_EQ(live(), "0:a");
  EXPECT_EQ(status(), ClientStatus::lost);
}

// One evaluation both marks the first updated instance unknown and decides whether to update the next.
TEST_F(SilentNode, CountsAsMissingForAnUpdateAtOnce) {
  for (const model::DisconnectStrategy& block : std::vector<model::DisconnectStrategy>{
           {.lost_after = 1h}, {.lost_after = 1h, .replace = false}, {.stop_on_client_after = 1h}}) {
    world = {};
    world.add_nodes(4);
    const auto version = [&](const std::string& release) {
      model::Job out = service(3, release);
      out.constraints.push_back({"", "true", "distinct_hosts"});
      out.task_groups[0].disconnect = block;
      return out;
    };
    deploy(version("a"));
    world.run(version("b"));
    report_all_healthy();
    ASSERT_EQ(of_release("a").size(), 2U);
    set_node(of_release("b").at(0)->node_id, block.stop_on_client_after ? NodeStatus::down : NodeStatus::disconnected);
    const bool cannot_come = block.replace == false;
    EXPECT_EQ(of_release("b").size(), cannot_come ? 2U : 1U) << live();
  }
}

TEST_F(SilentNode, IsNotReplacedBeforeItIsLostWithoutAttempts) {
  disconnect().lost_after = 1h;
  job.task_groups[0].reschedule_policy->unlimited = false;
  start(NodeStatus::disconnected);
  pass_time(59min);
  EXPECT_EQ(replacement(), nullptr);
  pass_time(1min);
  EXPECT_NE(replacement(), nullptr);
}

TEST_F(SilentNode, WaitsForRoomInABlockedEvaluation) {
  disconnect().lost_after = 12h;
  start(NodeStatus::disconnected, false);
  pass_time(30s);
  const auto blocked = world.evals(model::EvalStatus::blocked);
  ASSERT_EQ(blocked.size(), 1U);
  world.add(make_node("n1"));
  world.process(*blocked[0]);
  EXPECT_NE(replacement(), nullptr);
}

TEST_F(SilentNode, IsUpdatedInPlaceWhenItIsBack) {
  disconnect().lost_after = 1h;
  disconnect().replace = false;
  start(NodeStatus::disconnected);
  job.priority = 60;
  world.run(job);
  come_back();
  ASSERT_EQ(world.allocs("web").size(), 1U);
  EXPECT_EQ(world.state.alloc(original->id)->job->version, 1U);
}

TEST_F(SilentNode, WinsAgainstAReplacementThatFailedAndIsThenRescheduledLikeAnyOther) {
  disconnect().lost_after = 1h;
  disconnect().reconcile = "keep_replacement";
  start(NodeStatus::disconnected);
  pass_time(30s);
  crash(replacement()->id);
  come_back();
  pass_time(2h);
  ASSERT_EQ(live(), "0:a");
  ASSERT_EQ(status(), ClientStatus::running);
  crash(original->id);
  EXPECT_EQ(live(), "");
  pass_time(30s);
  EXPECT_EQ(live(), "0:a");
}

TEST_F(SilentNode, CompetesWithTheLastOfItsReplacementsThoughTheOthersAreCollected) {
  disconnect().lost_after = 1h;
  disconnect().reconcile = "keep_original";
  start(NodeStatus::disconnected);
  pass_time(30s);
  crash(replacement()->id);
  pass_time(30s);
  ASSERT_EQ(live(), "0:a 0:a");
  state::DeleteEvals collection;
  collection.alloc_ids = {replacement()->id};
  world.apply(collection);
  come_back();
  ASSERT_EQ(live(), "0:a");
  EXPECT_EQ(of_release("a")[0]->id, original->id);
}

TEST_F(SilentNode, LeavesNoEvaluationThatKeepsAFinishedJobPending) {
  job = batch(1);
  disconnect().lost_after = 24h;
  disconnect().replace = false;
  start(NodeStatus::disconnected);
  come_back();
  world.report(original->id, ClientStatus::complete);
  EXPECT_EQ(job_status(), model::JobStatus::dead);
}

TEST_F(SilentNode, IsLostWhenItWasStoppedWhileAwayAndItsNodeIsDown) {
  disconnect().lost_after = 24h;
  start(NodeStatus::disconnected);
  world.apply(state::DeregisterJob{"default", "web", false, std::nullopt, world.now});
  evaluate();
  EXPECT_TRUE(world.evals(model::EvalStatus::pending).empty());
  set_node("n0", NodeStatus::down);
  EXPECT_EQ(status(), ClientStatus::lost);
}

TEST_F(SilentNode, IsNotReplacedBeforeItsClientHasStoppedIt) {
  disconnect().stop_on_client_after = 25s;
  job.task_groups[0].tasks[0].kill_timeout = 10s;
  start(NodeStatus::down);
  pass_time(34s);
  job.task_groups[0].tasks[0].env["RELEASE"] = "b";
  world.run(job);
  EXPECT_EQ(live(), "0:a") << "not by an update either";
  pass_time(1s);
  EXPECT_EQ(live(), "0:b");
  EXPECT_EQ(status(), ClientStatus::lost);
}

TEST_F(SilentNode, IsWaitedForUnderTheOlderNameBesideADisconnectBlock) {
  disconnect().reconcile = "keep_original";
  job.task_groups[0].stop_after_client_disconnect = 25s;
  job.task_groups[0].tasks[0].kill_timeout = 10s;
  start(NodeStatus::down);
  pass_time(34s);
  EXPECT_EQ(status(), ClientStatus::unknown);
  pass_time(1s);
  EXPECT_EQ(status(), ClientStatus::lost);
}

TEST_F(SilentNode, IsWaitedForAgainAfterItWasBackWithoutAReport) {
  disconnect().stop_on_client_after = 25s;
  job.task_groups[0].tasks[0].kill_timeout = 10s;
  start(NodeStatus::down);
  pass_time(20s);
  set_node("n0", NodeStatus::ready);
  pass_time(10s);
  set_node("n0", NodeStatus::down);
  pass_time(34s);
  EXPECT_EQ(replacement(), nullptr);
  pass_time(1s);
  EXPECT_NE(replacement(), nullptr);
}

TEST_F(SilentNode, RunsBatchWorkAgainThatItsClientHasStopped) {
  job = batch(1);
  disconnect().stop_on_client_after = 25s;
  start(NodeStatus::down);
  world.set_status("n0", NodeStatus::ready);
  report_killed(original->id);
  evaluate();
  EXPECT_EQ(live(), "0:a");
}

TEST_F(SilentNode, IsNotMarkedUnknownByAPlanThatIsCheckedAfterItsNodeIsBack) {
  world.add_nodes(1);
  world.run(job);
  original = of_release("a").at(0);
  world.set_status("n0", NodeStatus::down);
  const auto eval = world.new_eval("web", model::EvalTrigger::node_update);
  const model::Plan plan = world.plan(eval).plan;
  ASSERT_EQ(plan.placements.at(0).client_status, ClientStatus::unknown);
  world.set_status("n0", NodeStatus::ready);
  world.report(original->id, ClientStatus::failed);
  const auto result = scheduler::evaluate_plan(world.state, plan);
  world.apply(state::ApplyPlanResult{"", plan.job, result.stops, result.placements, {}, world.now});
  EXPECT_EQ(status(), ClientStatus::failed);
}

TEST_F(SilentNode, IsLostAndReplacedWithReplaceFalseButNoLostAfter) {
  disconnect().replace = false;
  start(NodeStatus::down);
  EXPECT_NE(replacement(), nullptr);
  EXPECT_EQ(status(), ClientStatus::lost);
}

TEST_F(SilentNode, IsUnknownAlsoWhileItWaitsForRoomToBeDrainedTo) {
  disconnect().lost_after = 1h;
  start(NodeStatus::ready, false);
  model::Node full = make_node("n1");
  full.node_resources.memory.memory_mb = 1;
  world.add(full);
  const model::DrainStrategy drain{1h, false, world.now + 1h, world.now};
  world.apply(state::DrainNode{.node_id = "n0", .drain = drain, .meta = {}});
  world.apply(state::UpdateDesiredTransition{{{original->id, {.migrate = true}}}, {}, world.now});
  set_node("n0", NodeStatus::disconnected);
  EXPECT_EQ(status(), ClientStatus::unknown);
}

}  // namespace
