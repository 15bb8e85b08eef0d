// Tests node limits other than resources: node_max_allocs, ignore_collision, and distinct_property in system jobs.
#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"

namespace tests::node_limits {
namespace {

model::Node node_with_at_most(std::int32_t allocs) {
  model::Node node = make_node("n0");
  node.node_max_allocs = allocs;
  return node;
}

TEST(NodeMaxAllocs, LimitsPlacementsButNotUpdates) {
  World world;
  world.add(node_with_at_most(2));
  model::Job job = make_job("web", 4);
  EXPECT_EQ(world.run(job).failed_tg_allocs.at("web").dimension_exhausted.at("max allocation exceeded"), 1);
  EXPECT_EQ(world.live("web").size(), 2U);

  job.task_groups[0].count = 2;
  job.task_groups[0].tasks[0].env["RELEASE"] = "b";
  EXPECT_TRUE(world.run(job).failed_tg_allocs.empty());
  EXPECT_EQ(world.allocs("web").size(), 4U);

  world.add(node_with_at_most(1));
  job.priority = 60;
  EXPECT_TRUE(world.run(job).failed_tg_allocs.empty());
  EXPECT_EQ(world.allocs("web").size(), 4U) << "a lower limit does not make an update destructive";
}

TEST(NodeMaxAllocs, IsCheckedAgainByTheApplier) {
  World world;
  world.add(node_with_at_most(1));
  const scheduler::Scheduled late = world.plan(world.submit(make_job("late", 1)));
  world.run(make_job("first", 1));
  EXPECT_EQ(scheduler::evaluate_plan(world.state, late.plan).rejected_nodes.size(), 1U);
}

model::Job job_with_ports(const std::string& id, const std::vector<bool>& ignore_collision) {
  model::Job job = make_job(id, 1);
  model::NetworkResource& network = job.task_groups[0].networks.emplace_back();
  for (const bool ignores : ignore_collision)
    network.reserved_ports.push_back({"p" + std::to_string(network.reserved_ports.size()), 8080, 0, "", ignores});
  return job;
}

TEST(IgnoreCollision, SharesAPortAmongThoseThatAllSetIt) {
  for (const bool first : {false, true})
    for (const bool second : {false, true}) {
      World world;
      world.add_nodes(1);
      world.run(job_with_ports("first", {first}));
      world.run(job_with_ports("second", {second}));
      EXPECT_EQ(world.live("second").size(), first && second ? 1U : 0U) << first << second;
    }
}

TEST(IgnoreCollision, LetsAGroupGiveOnePortTwoLabels) {
  World world;
  world.add_nodes(1);
  world.run(job_with_ports("web", {false, true}));
  ASSERT_EQ(world.live("web").size(), 1U);
  EXPECT_EQ(world.live("web")[0]->allocated_resources.shared.ports.at(1).host_ip, "10.0.0.1");
}

struct SystemDistinctProperty : testing::Test {
  World world;
  model::Job job = make_job("probe", 1);
  SystemDistinctProperty() {
    job.type = "system";
    world.add_nodes(3);
  }
  model::Evaluation run_with(const std::string& attribute) {
    job.constraints = {{attribute, "", "distinct_property"}};
    return world.run(job);
  }
};

TEST_F(SystemDistinctProperty, QueuesNothingForTheNodesThatItExcludes) {
  const model::Evaluation eval = run_with("${node.datacenter}");
  EXPECT_EQ(world.live("probe").size(), 1U);
  EXPECT_TRUE(eval.failed_tg_allocs.empty());
  EXPECT_EQ(eval.queued_allocations.at("web"), 0);
}

TEST_F(SystemDistinctProperty, StopsTheSurplusWhenAnUpdateAddsIt) {
  world.run(job);
  EXPECT_TRUE(run_with("${node.datacenter}").failed_tg_allocs.empty());
  ASSERT_EQ(world.live("probe").size(), 1U);
  EXPECT_EQ(world.live("probe")[0]->job->version, 1U);
}

TEST_F(SystemDistinctProperty, SaysSoWhenNoNodeHasTheProperty) {
  const model::Evaluation eval = run_with("${meta.rack}");
  EXPECT_EQ(eval.failed_tg_allocs.at("web").constraint_filtered.at("missing property \"${meta.rack}\""), 3);
}

}  // namespace
}  // namespace tests::node_limits
