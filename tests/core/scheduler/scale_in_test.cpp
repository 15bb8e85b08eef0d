// Which instances a lower count stops and when, and what placement counts during an update.
#include <map>
#include <set>

#include <gtest/gtest.h>

#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;

struct LowerCount : testing::Test, WebJob {
  LowerCount() { world.add_nodes(4); }

  void report_checks(const std::set<std::int32_t>& failing) {
    for (const Alloc& stored : world.live("web")) {
      model::Allocation alloc = *stored;
      alloc.task_states["server"].state = model::TaskRunState::running;
      alloc.unhealthy_checks.clear();
      if (failing.contains(alloc.index())) alloc.unhealthy_checks.push_back({"web", "http", false});
      world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    }
  }

  /// Scales from three instances to one while only the last serves, and returns its ID.
  std::string keep_only_the_last() {
    deploy(service(3, "a"));
    report_checks({0, 1});
    std::string id = of_release("a").at(2)->id;
    world.run(service(1, "a"));
    return id;
  }
};

model::Job on_distinct_hosts(model::Job job) {
  job.constraints.push_back({"", "", "distinct_hosts"});
  return job;
}

TEST_F(LowerCount, KeepsAHigherIndexOnlyUntilTheLowerOneServes) {
  deploy(service(4, "a"));
  report_checks({1});
  world.run(service(2, "a"));
  EXPECT_EQ(live(), "0:a 1:a 2:a");
  report_checks({});
  evaluate();
  EXPECT_EQ(live(), "0:a 1:a");
  EXPECT_EQ(world.allocs("web").size(), 4U);
}

TEST_F(LowerCount, KeepsTheStandInWhenTheCountRisesAgain) {
  const std::string id = keep_only_the_last();
  deploy(service(4, "a"));
  EXPECT_EQ(live(), "0:a 1:a 2:a 3:a");
  EXPECT_EQ(of_release("a").at(2)->id, id);
}

TEST_F(LowerCount, KeepsTheStandInBesideTheCanaryOfALaterVersion) {
  const std::string id = keep_only_the_last();
  world.run(service(1, "b", 1, 1));
  EXPECT_EQ(live(), "0:a 0:b 2:a");
  EXPECT_EQ(of_release("a").at(1)->id, id);
}

TEST_F(LowerCount, DoesNotRescheduleAStandIn) {
  crash(keep_only_the_last());
  pass_time(31s);
  EXPECT_EQ(live(), "0:a");
}

TEST_F(LowerCount, ReplacesAFailedInstanceThatAStandInWouldWaitFor) {
  deploy(service(2, "a"));
  crash(of_release("a").at(0)->id);
  world.run(service(1, "a"));
  EXPECT_EQ(live(), "0:a 1:a");
  report_all_healthy();
  evaluate();
  EXPECT_EQ(live(), "0:a");
  EXPECT_EQ(deployment().status, model::DeploymentStatus::successful);
}

TEST_F(LowerCount, StopsAStandInThatHasTheOnlyRoom) {
  deploy(on_distinct_hosts(service(4, "a")));
  set_node(of_release("a").at(0)->node_id, model::NodeStatus::down);
  world.run(on_distinct_hosts(service(3, "a")));
  EXPECT_EQ(live(), "0:a 1:a 2:a");
}

TEST_F(LowerCount, StopsOnlyWhatTheCanaryNeeds) {
  deploy(on_distinct_hosts(service(4, "a")));
  world.run(on_distinct_hosts(service(2, "b", 1, 1)));
  EXPECT_EQ(live(), "0:a 0:b 1:a 2:a");
}

TEST_F(LowerCount, WaitsForThePromotion) {
  deploy(service(4, "a"));
  world.run(service(2, "b", 1, 1));
  EXPECT_EQ(live(), "0:a 0:b 1:a 2:a 3:a");
  report_all_healthy();
  promote();
  evaluate();
  EXPECT_EQ(live(), "0:b 1:b");
}

TEST_F(LowerCount, LeavesTheOldVersionWholeAndRepairedIfTheCanaryFails) {
  deploy(service(4, "a"));
  world.run(service(2, "b", 1, 1));
  set_deployment(model::DeploymentStatus::failed);
  crash(of_release("a").at(3)->id);
  report_killed(of_release("a").at(2)->id);
  pass_time(31s);
  EXPECT_EQ(live(), "0:a 1:a 2:a 3:a");
  world.run(service(0, "b", 1, 1));
  EXPECT_EQ(live(), "");
}

TEST(PlacementInAnUpdate, SpreadsTheNewVersionRegardlessOfTheOld) {
  WebJob web;
  web.world.add(make_node("first"));
  web.deploy(WebJob::service(4, "a"));
  web.world.add(make_node("second"));
  model::Job job = WebJob::service(4, "b", 1, 4);
  job.task_groups[0].spreads.push_back({"${node.unique.id}", 100, {}});
  web.deploy(job);
  std::map<std::string, int> by_node;
  for (const auto& alloc : web.world.live("web")) ++by_node[alloc->node_id];
  EXPECT_EQ(by_node, (std::map<std::string, int>{{"first", 2}, {"second", 2}}));
}

TEST(PlacementInAnUpdate, KeepsDistinctHostsWhileTheOldVersionRuns) {
  WebJob web;
  web.world.add_nodes(2);
  web.deploy(on_distinct_hosts(WebJob::service(2, "a")));
  web.world.run(on_distinct_hosts(WebJob::service(2, "b", 1, 1)));
  EXPECT_EQ(web.live(), "0:a 1:a");
  web.deploy(on_distinct_hosts(WebJob::service(2, "c")));
  EXPECT_EQ(web.live(), "0:c 1:c");
}

}  // namespace
