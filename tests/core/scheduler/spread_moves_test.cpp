// A lower count keeps the spread, and the indexes still settle below it.
#include <set>

#include <gtest/gtest.h>

#include "core/scheduler/applier.hpp"
#include "tests/core/scheduler/web_job.hpp"

namespace {

using namespace tests;

struct SpreadAfterScaleIn : testing::Test, WebJob {
  bool has_port = false;
  bool has_sticky_disk = false;

  model::Job zoned(std::int32_t count) const {
    model::Job job = service(count, "a");
    model::TaskGroup& group = job.task_groups[0];
    group.spreads.push_back({"${meta.zone}", 100, {}});
    if (has_port) group.networks.emplace_back().reserved_ports.push_back({.label = "http", .value = 8080});
    if (has_sticky_disk) group.ephemeral_disk->sticky = true;
    return job;
  }
  /// Gives the instance with index N the Nth node. A node's first letter is its zone.
  void grow_over(std::initializer_list<std::string> ids) {
    std::int32_t count = 0;
    for (const std::string& id : ids) {
      model::Node node = make_node(id);
      node.meta["zone"] = id.substr(0, 1);
      world.add(node);
      deploy(zoned(++count));
    }
  }
  /// Such as "0:a 1:b".
  std::string zones() const {
    std::string out;
    for (const Alloc& alloc : of_release("a"))
      out += (out.empty() ? "" : " ") + std::to_string(alloc->index()) + ":" + alloc->node_id[0];
    return out;
  }
  void settle() {
    for (const Alloc& alloc : world.allocs("web"))
      if (alloc->server_terminal() && !alloc->client_terminal()) report_killed(alloc->id);
    report_all_healthy();
    evaluate();
  }
  void fail_checks(const std::set<std::int32_t>& indexes) {
    for (const Alloc& stored : world.live("web")) {
      model::Allocation alloc = *stored;
      if (indexes.contains(alloc.index())) alloc.unhealthy_checks = {{"web", "http"}};
      world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    }
  }
};

TEST_F(SpreadAfterScaleIn, AHigherInstanceStandsInWhileALowerOneMoves) {
  grow_over({"a1", "a2", "b1", "b2"});
  const model::Evaluation eval = world.submit(zoned(2));
  const model::DesiredUpdates counts = world.plan(eval).plan.annotations.at("web");
  EXPECT_EQ(std::tuple(counts.migrate, counts.in_place_update, counts.stop, counts.ignore), std::tuple(1U, 1U, 1U, 1U));
  world.process(eval);
  evaluate();
  EXPECT_EQ(zones(), "0:a 1:b 3:b");
  settle();
  EXPECT_EQ(zones(), "0:a 1:b");
  EXPECT_EQ(deployment().status, model::DeploymentStatus::successful);
}

TEST_F(SpreadAfterScaleIn, NothingMovesIfTheLowerInstancesAreSpread) {
  grow_over({"a1", "b1", "a2", "b2"});
  world.run(zoned(2));
  EXPECT_EQ(zones(), "0:a 1:b");
  EXPECT_EQ(world.allocs("web").size(), 4U);
}

TEST_F(SpreadAfterScaleIn, AMoveTakesTheRoomOfAnotherHigherInstanceFirst) {
  has_port = true;
  grow_over({"a1", "a2", "b1", "b2"});
  world.run(zoned(2));
  EXPECT_EQ(zones(), "0:a 1:b 3:b");
}

TEST_F(SpreadAfterScaleIn, NoMoveTakesTheRoomOfItsStandIn) {
  has_port = true;
  grow_over({"a1", "a2", "b1"});
  world.run(zoned(2));
  EXPECT_EQ(zones(), "0:a 1:a");
}

TEST_F(SpreadAfterScaleIn, TheStandInStaysUntilTheMovedInstanceIsHealthy) {
  grow_over({"a1", "a2", "b1"});
  world.run(zoned(2));
  model::Allocation moved = *of_release("a").at(1);
  moved.client_status = model::ClientStatus::running;
  moved.task_states["server"].state = model::TaskRunState::running;
  world.apply(state::UpdateAllocsFromClient{{moved}, {}, world.now});
  evaluate();
  EXPECT_EQ(zones(), "0:a 1:b 2:b");
  settle();
  EXPECT_EQ(zones(), "0:a 1:b");
}

TEST_F(SpreadAfterScaleIn, HealthComesBeforeTheSpread) {
  grow_over({"a1", "a2", "b1"});
  fail_checks({2});
  world.run(zoned(2));
  EXPECT_EQ(zones(), "0:a 1:a");
}

TEST_F(SpreadAfterScaleIn, InstancesThatAllFailKeepItWithoutAStandIn) {
  grow_over({"a1", "a2", "b1"});
  fail_checks({0, 1, 2});
  world.run(zoned(2));
  EXPECT_EQ(zones(), "0:a 1:b");
}

TEST_F(SpreadAfterScaleIn, AStickyDiskStays) {
  has_sticky_disk = true;
  grow_over({"a1", "a2", "b1"});
  world.run(zoned(2));
  EXPECT_EQ(zones(), "0:a 1:a");
}

TEST_F(SpreadAfterScaleIn, AnInstanceThatLeavesItsNewNodeIsNotMovedAgain) {
  grow_over({"a1", "a2", "b1"});
  world.run(zoned(2));
  world.apply(state::UpdateNodeEligibility{"b1", model::Eligibility::ineligible, {}, {}, world.now});
  wish(of_release("a").at(1)->id, {.migrate = true});
  evaluate();
  ASSERT_EQ(zones(), "0:a 1:a 2:b");
  world.apply(state::UpdateNodeEligibility{"b1", model::Eligibility::eligible, {}, {}, world.now});
  for (int round = 0; round < 3; ++round) settle();
  EXPECT_EQ(zones(), "0:b 1:a");
}

TEST_F(SpreadAfterScaleIn, AMoveToANodeThatHasClosedStopsNothing) {
  grow_over({"a1"});
  deploy(zoned(2));
  model::Node other = make_node("b1");
  other.meta["zone"] = "b";
  world.add(other);
  deploy(zoned(3));
  const model::Plan plan = world.plan(world.submit(zoned(2))).plan;
  ASSERT_EQ(plan.stops.size(), 1U);
  world.set_status("b1", model::NodeStatus::down);
  EXPECT_TRUE(scheduler::evaluate_plan(world.state, plan).stops.empty());
}

TEST_F(SpreadAfterScaleIn, AMoveThatADrainHasOvertakenIsRefused) {
  grow_over({"a1", "a2", "b1"});
  const model::Plan plan = world.plan(world.submit(zoned(2))).plan;
  model::DesiredTransition mark;
  mark.migrate = true;
  world.apply(state::UpdateDesiredTransition{{{of_release("a").at(0)->id, mark}}, {}, world.now});
  EXPECT_TRUE(scheduler::evaluate_plan(world.state, plan).stops.empty());
}

}  // namespace
