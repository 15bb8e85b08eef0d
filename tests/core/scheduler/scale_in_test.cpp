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
      if (failing.contains(alloc.index())) alloc.unhealthy_checks.push_back({"web", "http", false});
      world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    }
  }

  /// Scales from three instances to the only one that serves, and returns its ID.
  std::string keep_only_the_last() {
    deploy(service(3, "a"));
    report_checks({0, 1});
    std::string id = of_release("a").at(2)->id;
    deploy(service(1, "a"));
    return id;
  }
};

TEST_F(LowerCount, StopsWhatDoesNotServeAndThenTheHighestIndexes) {
  deploy(service(4, "a"));
  report_checks({1});
  deploy(service(2, "a"));
  EXPECT_EQ(live(), "0:a 2:a");
  EXPECT_EQ(world.allocs("web").size(), 4U);
}

TEST_F(LowerCount, KeepsTheAllocationWhenTheCountRisesAgain) {
  const std::string id = keep_only_the_last();
  deploy(service(2, "a"));
  EXPECT_EQ(live(), "0:a 2:a");
  deploy(service(4, "a"));
  EXPECT_EQ(live(), "0:a 1:a 2:a 3:a");
  EXPECT_EQ(of_release("a").at(2)->id, id);
}

TEST_F(LowerCount, ReschedulesAKeptInstanceByItsPolicy) {
  crash(keep_only_the_last());
  EXPECT_EQ(live(), "");
  pass_time(31s);
  EXPECT_EQ(live(), "2:a");
}

TEST_F(LowerCount, LetsTheNextUpdateCorrectTheIndex) {
  const std::string id = keep_only_the_last();
  deploy(service(1, "b"));
  EXPECT_EQ(live(), "0:b");
  EXPECT_EQ(of_release("b").at(0)->previous_allocation, id);
}

TEST_F(LowerCount, LetsACanaryCorrectTheIndex) {
  keep_only_the_last();
  world.run(service(1, "b", 1, 1));
  EXPECT_EQ(live(), "0:b 2:a");
  report_all_healthy();
  report_checks({});
  promote();
  evaluate();
  EXPECT_EQ(live(), "0:b");
  EXPECT_EQ(deployment().status, model::DeploymentStatus::successful);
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
  const auto apart = [](model::Job job) {
    job.constraints.push_back({"", "", "distinct_hosts"});
    return job;
  };
  web.deploy(apart(WebJob::service(2, "a")));
  web.world.run(apart(WebJob::service(2, "b", 1, 1)));
  EXPECT_EQ(web.live(), "0:a 1:a");
  web.deploy(apart(WebJob::service(2, "c")));
  EXPECT_EQ(web.live(), "0:c 1:c");
}

}  // namespace
