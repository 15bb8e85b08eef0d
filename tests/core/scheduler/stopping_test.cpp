// A stopping allocation keeps its resources until it has terminated.
#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using model::ClientStatus;

// The cluster has one node with 4000 MHz of CPU.
struct Stopping : testing::Test {
  World world;
  Stopping() { world.add(make_node("n1")); }

  static model::Job sized(const std::string& id, std::int32_t cpu, std::int32_t port = 0, int priority = 50) {
    model::Job job = make_job(id, 1);
    job.priority = priority;
    job.task_groups[0].tasks[0].resources->cpu = cpu;
    if (port == 0) return job;
    model::Port wanted;
    wanted.label = "http";
    wanted.value = port;
    job.task_groups[0].networks.emplace_back().reserved_ports = {wanted};
    return job;
  }
  static model::Job changed(model::Job job) {
    job.task_groups[0].tasks[0].env["VERSION"] = "2";
    return job;
  }
  std::string start(const model::Job& job) {
    world.run(job);
    std::string id = world.live(job.id).at(0)->id;
    world.report(id, ClientStatus::running);
    return id;
  }
  void stop(const std::string& job) {
    world.apply(state::DeregisterJob{"default", job, false, std::nullopt, world.now});
    world.process(world.new_eval(job, model::EvalTrigger::job_deregister));
  }
  void retry(const model::Evaluation& failed) { world.process(*world.state.eval(failed.blocked_eval)); }
};

TEST_F(Stopping, HoldsItsProcessorTimeAndItsPortsUntilItHasEnded) {
  const std::string old = start(sized("a", 3000, 8080));
  stop("a");
  const auto big = world.run(sized("big", 3000));
  const auto port = world.run(sized("port", 100, 8080));
  ASSERT_FALSE(big.blocked_eval.empty());
  ASSERT_FALSE(port.blocked_eval.empty());
  world.report(old, ClientStatus::complete);
  retry(big);
  retry(port);
  EXPECT_EQ(world.live("big").size(), 1U);
  EXPECT_EQ(world.live("port").size(), 1U);
}

TEST_F(Stopping, IsCountedByTheApplier) {
  const auto late = world.plan(world.submit(sized("late", 3000))).plan;
  start(sized("a", 3000));
  stop("a");
  std::vector<scheduler::Rejection> why;
  EXPECT_TRUE(scheduler::evaluate_plan(world.state, late, &why).placements.empty());
  ASSERT_EQ(why.size(), 1U);
  EXPECT_EQ(why[0].reason, "cpu");
}

TEST_F(Stopping, GivesItsRoomToItsSuccessorWhichCanThenBeUpdatedInPlace) {
  const std::string old = start(sized("a", 3000));
  model::Job job = changed(sized("a", 3000));
  EXPECT_TRUE(world.run(job).failed_tg_allocs.empty());
  const auto successor = world.live("a").at(0);
  EXPECT_EQ(successor->previous_allocation, old);
  job.priority = 60;
  EXPECT_TRUE(world.run(job).failed_tg_allocs.empty());
  EXPECT_EQ(world.live("a").at(0)->id, successor->id);
  EXPECT_EQ(world.live("a").at(0)->job->priority, 60);
}

TEST_F(Stopping, SharesAPortWithItsSuccessorWithoutClosingTheNodeToOthers) {
  start(sized("a", 100, 8080));
  EXPECT_TRUE(world.run(changed(sized("a", 100, 8080))).failed_tg_allocs.empty());
  EXPECT_EQ(world.run(sized("other", 100, 9090)).status, model::EvalStatus::complete);
  EXPECT_EQ(world.live("other").size(), 1U);
}

TEST_F(Stopping, IsWaitedForInsteadOfPreemptingAnother) {
  world.config.preemption.service_scheduler_enabled = true;
  const std::string old = start(sized("a", 2000));
  start(sized("low", 2000, 0, 10));
  stop("a");
  const auto high = world.run(sized("high", 2000, 0, 90));
  ASSERT_FALSE(high.blocked_eval.empty());
  world.report(old, ClientStatus::complete);
  retry(high);
  EXPECT_EQ(world.live("high").size(), 1U);
  EXPECT_EQ(world.live("low").size(), 1U);
}

TEST_F(Stopping, DoesNotDelayAPreemptionThatItsEndCannotSpare) {
  world.config.preemption.service_scheduler_enabled = true;
  start(sized("a", 500));
  const std::string low = start(sized("low", 3500, 0, 10));
  stop("a");
  world.run(sized("high", 3000, 0, 90));
  EXPECT_EQ(world.live("high").at(0)->preempted_allocations, std::vector{low});
}

TEST_F(Stopping, IsThePredecessorOfWhatALaterPlanPlacesUnderItsName) {
  const std::string old = start(sized("a", 100));
  stop("a");
  world.run(sized("a", 100));
  EXPECT_EQ(world.live("a").at(0)->previous_allocation, old);
}

}  // namespace
