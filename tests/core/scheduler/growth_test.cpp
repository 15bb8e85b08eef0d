// Placing on a node costs the same when it has given out ten times as many ports.
#include <cstdint>
#include <string>

#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"
#include "tests/support/instruction_count.hpp"

namespace tests::port_growth {
namespace {

model::Job job_with_a_port(const std::string& id, std::int32_t count) {
  model::Job job = make_job(id, count);
  model::TaskGroup& group = job.task_groups[0];
  group.networks.emplace_back().dynamic_ports.push_back({"http", 0, 0, ""});
  group.ephemeral_disk = model::EphemeralDisk{.size_mb = 1};
  group.tasks[0].resources = model::Resources{.cpu = 1, .memory_mb = 1};
  return job;
}

struct Instructions {
  std::uint64_t scheduler = 0;
  std::uint64_t applier = 0;
};

/// The plan replaces one allocation and adds another.
Instructions of_a_plan_beside(std::int32_t ports) {
  World world;
  world.add_nodes(1);
  world.run(job_with_a_port("others", ports));
  EXPECT_EQ(std::ssize(world.live("others")), ports);
  world.run(job_with_a_port("web", 1));
  model::Job next = job_with_a_port("web", 2);
  next.task_groups[0].tasks[0].env["VERSION"] = "2";
  const model::Evaluation eval = world.submit(next);
  const model::Plan plan = world.plan(eval).plan;
  const model::PlanResult result = scheduler::evaluate_plan(world.state, plan);
  EXPECT_EQ(result.stops.size(), 1U);
  EXPECT_EQ(result.placements.size(), 2U);
  return {instructions_of([&] { world.plan(eval); }).value_or(0),
          instructions_of([&] { scheduler::evaluate_plan(world.state, plan); }).value_or(0)};
}

TEST(PortGrowth, PlacingCostsTheSameBesideTenTimesAsManyPorts) {
  if (!instructions_of([] {})) GTEST_SKIP() << "this machine does not allow single-stepping with ptrace";
  const Instructions few = of_a_plan_beside(30);
  const Instructions many = of_a_plan_beside(300);
  ASSERT_TRUE(many.scheduler > 0 && many.applier > 0);
  EXPECT_LT(many.scheduler, few.scheduler * 3 / 2);
  EXPECT_LT(many.applier, few.applier * 3 / 2);
}

}  // namespace
}  // namespace tests::port_growth
