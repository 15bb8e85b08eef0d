// Which absent instances a disruption waits for, and what it still protects when it does not wait.
#include <gtest/gtest.h>

#include "core/scheduler/roster.hpp"
#include "tests/core/scheduler/web_job.hpp"

namespace {

using namespace tests;

struct AbsentInstance : testing::Test, WebJob {
  using Purpose = scheduler::Roster::Purpose;
  using Kind = scheduler::Roster::Obstacle::Kind;

  AbsentInstance() {
    for (const std::string id : {"n1", "n2", "n3"}) {
      model::Node node = make_node(id);
      node.attributes[model::handover_attribute] = "true";
      world.add(node);
    }
  }

  static model::Job with_port(model::Job job) {
    job.task_groups[0].networks.emplace_back().reserved_ports.push_back({.label = "http", .value = 8080});
    return job;
  }
  static model::Job without_attempts(model::Job job) {
    job.task_groups[0].reschedule_policy = model::ReschedulePolicy{};
    return job;
  }
  static model::Job starting_first(model::Job job) {
    job.task_groups[0].migrate = model::MigrateStrategy{.max_parallel = 1, .health_check = "checks"};
    job.task_groups[0].migrate->start_before_stop = true;
    return job;
  }
  /// Deploys the job, and lets each allocation ask for a turn to restart.
  void start(const model::Job& job) {
    deploy(job);
    for (const Alloc& stored : world.live("web")) {
      model::Allocation alloc = *stored;
      alloc.task_states["server"].restart_max_parallel = 1;
      alloc.task_states["server"].started_at = world.now;
      world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    }
  }
  Alloc instance(std::int32_t index) const {
    const auto all = world.live("web");
    return *std::ranges::find(all, index, &model::Allocation::index);
  }
  void drain_fully(std::int32_t index) {
    const Alloc alloc = instance(index);
    drain(alloc, 1h);
    report_killed(alloc->id);
  }
  void begin_drain(const std::string& node_id) {
    state::DrainNode command;
    command.node_id = node_id;
    command.drain.emplace();
    world.apply(command);
  }
  scheduler::Roster roster(Purpose purpose) const {
    const model::Job& job = *world.state.job("default", "web");
    return {world.state, job, job.task_groups[0], purpose, scheduler::allocs_by_group(world.state, job)["web"]};
  }
  /// Returns "granted", or the text of the obstacle.
  std::string answer(Purpose purpose, std::int32_t index) const {
    const auto taken = roster(purpose).take(*instance(index));
    return taken ? "granted" : taken.error().text;
  }
  void expect_one_at_a_time(std::int32_t first, std::int32_t second) const {
    for (const Purpose purpose : {Purpose::update, Purpose::migration, Purpose::restart}) {
      scheduler::Roster asked = roster(purpose);
      EXPECT_TRUE(asked.take(*instance(first)));
      EXPECT_EQ(asked.obstacle_for(*instance(second)).instance, instance(first)->name);
      EXPECT_FALSE(asked.take(*instance(second)));
    }
  }
};

TEST_F(AbsentInstance, OnASilentNodeHoldsNothingUpIfItMayNotBeReplaced) {
  model::Job job = with_port(service(3, "a"));
  job.task_groups[0].disconnect = model::DisconnectStrategy{.lost_after = 24h, .replace = false};
  start(job);
  world.add(make_node("spare"));
  set_node(instance(0)->node_id, model::NodeStatus::disconnected);
  expect_one_at_a_time(1, 2);
}

TEST_F(AbsentInstance, OnASilentNodeIsAwaitedIfItWillBeReplaced) {
  model::Job job = with_port(service(3, "a"));
  job.task_groups[0].disconnect = model::DisconnectStrategy{.lost_after = 24h, .replace = true};
  start(job);
  world.add(make_node("spare"));
  set_node(instance(0)->node_id, model::NodeStatus::disconnected);
  EXPECT_EQ(answer(Purpose::migration, 1), "web.web[0] is on a node that does not answer");
}

TEST_F(AbsentInstance, BehindItsOwnStaticPortHoldsNothingUp) {
  start(with_port(service(3, "a")));
  drain_fully(0);
  expect_one_at_a_time(1, 2);
  world.add(make_node("spare"));
  EXPECT_EQ(answer(Purpose::migration, 1), "web.web[0] is not placed yet");
}

TEST_F(AbsentInstance, BehindAnotherJobsStaticPortIsAwaited) {
  start(with_port(service(2, "a")));
  world.run(with_port(make_job("other", 1)));
  const std::string node_id = instance(0)->node_id;
  set_node(node_id, model::NodeStatus::down);
  for (const Purpose purpose : {Purpose::update, Purpose::migration, Purpose::restart})
    EXPECT_EQ(roster(purpose).obstacle_for(*instance(1)).instance, "web.web[0]");
  EXPECT_NE(answer(Purpose::migration, 1), "granted");
}

TEST_F(AbsentInstance, DoesNotUseUpAnUpdatesMaxParallel) {
  start(with_port(service(3, "a")));
  drain_fully(0);
  world.run(with_port(service(3, "b")));
  evaluate();
  EXPECT_EQ(of_release("b").size(), 1U);
  report_all_healthy();
  evaluate();
  EXPECT_EQ(live(), "1:b 2:b");
}

TEST_F(AbsentInstance, ThatHasFailedAndLostItsRoomDoesNotUseUpAnUpdatesMaxParallel) {
  start(without_attempts(with_port(service(3, "a"))));
  const Alloc failed = instance(0);
  crash(failed->id);
  begin_drain(failed->node_id);
  world.run(without_attempts(with_port(service(3, "b"))));
  EXPECT_EQ(of_release("b").size(), 1U);
  EXPECT_EQ(world.evals(model::EvalStatus::blocked).size(), 1U);
}

TEST_F(AbsentInstance, ThatLosesItsRoomDuringItsDelayIsGivenUpAtTheEnd) {
  start(with_port(service(3, "a")));
  const Alloc failed = instance(0);
  crash(failed->id);
  begin_drain(failed->node_id);
  EXPECT_EQ(answer(Purpose::migration, 1), "web.web[0] has failed and waits to be rescheduled");
  pass_time(1min);
  EXPECT_EQ(answer(Purpose::migration, 1), "granted");
}

TEST_F(AbsentInstance, DoesNotKeepAnotherFromItsOwnRoom) {
  start(starting_first(with_port(service(3, "a"))));
  const Alloc failed = instance(0);
  world.report(failed->id, model::ClientStatus::failed);
  begin_drain(failed->node_id);
  world.now = world.now + 1min;
  model::DesiredTransition stop;
  stop.migrate = true;
  wish(instance(1)->id, stop);
  EXPECT_EQ(live(), "1:a 1:a 2:a");
}

TEST_F(AbsentInstance, OnADrainedNodeThatIsDownIsGivenUp) {
  start(with_port(service(3, "a")));
  const Alloc lost = instance(0);
  set_node(lost->node_id, model::NodeStatus::down);
  EXPECT_EQ(answer(Purpose::migration, 0), "granted");
  drain(lost, 1h);
  EXPECT_EQ(world.state.alloc(lost->id)->client_status, model::ClientStatus::lost);
}

TEST_F(AbsentInstance, KeepsNoStandInOnADrainedNode) {
  start(starting_first(with_port(service(3, "a"))));
  drain_fully(0);
  begin_drain(instance(2)->node_id);
  world.run(starting_first(with_port(service(2, "a"))));
  ASSERT_EQ(live(), "1:a 2:a");
  drain(instance(2), 1h);
  EXPECT_EQ(live(), "1:a");
}

TEST_F(AbsentInstance, DoesNotExcuseAnotherThatFails) {
  start(with_port(service(3, "a")));
  drain_fully(0);
  model::Allocation sick = *instance(1);
  sick.unhealthy_checks = {{"web", "http"}};
  world.apply(state::UpdateAllocsFromClient{{sick}, {}, world.now});
  EXPECT_EQ(roster(Purpose::migration).take(*instance(2)).error().instance, "web.web[1]");
}

TEST_F(AbsentInstance, IsAwaitedByADrainIfNoNodeIsEligible) {
  start(with_port(service(3, "a")));
  for (const std::string id : {"n1", "n2", "n3"}) begin_drain(id);
  drain_fully(0);
  EXPECT_EQ(answer(Purpose::migration, 1), "web.web[0] has no eligible node");
}

TEST_F(AbsentInstance, ThatHasFailedIsAwaitedOnlyWhileItIsRescheduled) {
  start(service(3, "a"));
  crash(instance(0)->id);
  EXPECT_EQ(answer(Purpose::migration, 1), "web.web[0] has failed and waits to be rescheduled");
  pass_time(1min);
  start(without_attempts(service(3, "a")));
  crash(instance(0)->id);
  expect_one_at_a_time(1, 2);
}

TEST_F(AbsentInstance, OfAFailedDeploymentHoldsNoDrainUp) {
  start(service(3, "a"));
  world.run(service(3, "b"));
  crash(of_release("b").at(0)->id);
  const std::int32_t other = of_release("a").at(0)->index();
  EXPECT_NE(answer(Purpose::migration, other), "granted");
  set_deployment(model::DeploymentStatus::failed);
  EXPECT_EQ(answer(Purpose::migration, other), "granted");
  EXPECT_EQ(answer(Purpose::restart, other), "granted");
}

TEST_F(AbsentInstance, OfTheNewVersionHoldsTheUpdateOnlyAtTheLastInstance) {
  start(without_attempts(service(3, "a")));
  world.run(without_attempts(service(3, "b")));
  const auto crash_after_health = [&] {
    report_all_healthy();
    crash(of_release("b").at(0)->id);
  };
  crash_after_health();
  ASSERT_EQ(of_release("b").size(), 1U);
  crash_after_health();
  ASSERT_EQ(of_release("a").size(), 1U);
  EXPECT_EQ(roster(Purpose::update).take(*of_release("a").at(0)).error().kind, Kind::unhealthy);
}

TEST_F(AbsentInstance, ThatFailedInItsTurnHaltsTheRestart) {
  start(without_attempts(service(3, "a")));
  model::DesiredTransition turn;
  turn.restart_turn = model::CompactPointer(model::RestartTurn{.tasks = {{"server", 0}}});
  wish(instance(0)->id, turn);
  crash(instance(0)->id);
  EXPECT_EQ(answer(Purpose::restart, 1), "web.web[0] has failed and is not rescheduled");
  EXPECT_EQ(answer(Purpose::migration, 1), "granted");
}

TEST_F(AbsentInstance, LeavesTheLastOneToADrainOnlyIfItHasANode) {
  start(without_attempts(service(2, "a")));
  crash(instance(0)->id);
  EXPECT_EQ(answer(Purpose::migration, 1), "granted");
  for (const std::string id : {"n1", "n2", "n3"}) begin_drain(id);
  EXPECT_EQ(answer(Purpose::migration, 1),
            "web.web[1] is the last instance that serves, and no other node can take it");
}

TEST_F(AbsentInstance, ThatAwaitsAPromotionHoldsNoDrainUp) {
  start(service(2, "a"));
  world.run(service(4, "b", 1, 1));
  scheduler::Roster asked = roster(Purpose::migration);
  EXPECT_TRUE(asked.take(*of_release("a").at(0)));
  EXPECT_FALSE(asked.take(*of_release("a").at(1)));
}

TEST_F(AbsentInstance, ThatCannotStartFirstIsStoppedWithinMaxParallel) {
  start(starting_first(with_port(service(3, "a"))));
  model::Allocation sick = *instance(1);
  sick.unhealthy_checks = {{"web", "http"}};
  world.apply(state::UpdateAllocsFromClient{{sick}, {}, world.now});
  begin_drain(instance(0)->node_id);
  EXPECT_NE(answer(Purpose::migration, 0), "granted");
  sick.unhealthy_checks.clear();
  world.apply(state::UpdateAllocsFromClient{{sick}, {}, world.now});
  EXPECT_EQ(answer(Purpose::migration, 0), "granted");
  drain(instance(0), 1h);
  EXPECT_EQ(live(), "1:a 2:a");
}

}  // namespace
