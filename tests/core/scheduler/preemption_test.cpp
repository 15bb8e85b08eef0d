// Higher-priority jobs preempt allocations on full nodes.
#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;

model::Job job_of(const std::string& id, int priority, int count, std::int32_t cpu) {
  model::Job job = make_job(id, count);
  job.priority = priority;
  job.task_groups[0].tasks[0].resources->cpu = cpu;
  return job;
}
model::Job system_job(const std::string& id, int priority, std::int32_t cpu) {
  model::Job job = job_of(id, priority, 1, cpu);
  job.type = "system";
  return job;
}

TEST(Preemption, ASystemJobEndsTheLeastImportantThatAreEnough) {
  World world;
  world.config.preemption.system_scheduler_enabled = true;
  world.add(make_node("n1"));  // 4000 MHz
  world.run(job_of("low", 20, 2, 1000));
  world.run(job_of("lower", 10, 1, 500));
  world.run(job_of("high", 45, 1, 1500));
  const auto eval = world.run(system_job("agent", 50, 1000));
  EXPECT_TRUE(eval.failed_tg_allocs.empty());
  ASSERT_EQ(world.live("agent").size(), 1U);
  EXPECT_EQ(world.live("low").size(), 1U);
  EXPECT_EQ(world.live("lower").size(), 1U) << "it would not have been enough, and the other is enough alone";
  EXPECT_EQ(world.live("high").size(), 1U);
  const auto placed = world.live("agent")[0];
  ASSERT_EQ(placed->preempted_allocations.size(), 1U);
  const auto gone = world.state.alloc(placed->preempted_allocations[0]);
  EXPECT_EQ(gone->job_id, "low");
  EXPECT_EQ(gone->desired_status, model::DesiredStatus::evict);
  EXPECT_EQ(gone->desired_description, "Preempted by alloc ID " + placed->id);
}

TEST(Preemption, UsesThePriorityOfTheVersionThatIsPlaced) {
  World world;
  world.config.preemption.service_scheduler_enabled = true;
  world.add(make_node("n1"));
  model::Job job = job_of("web", 20, 1, 3000);
  job.task_groups[0].update = model::UpdateStrategy{.max_parallel = 1, .canary = 1};
  world.run(job);
  world.add(make_node("n2"));
  world.run(job_of("equal", 20, 1, 3000));
  job.priority = 80;
  job.task_groups[0].tasks[0].resources->cpu = 100;
  world.run(job);
  world.set_status("n1", model::NodeStatus::down);
  world.process(world.new_eval("web", model::EvalTrigger::node_update));
  EXPECT_EQ(world.live("equal").size(), 1U);
}

TEST(Preemption, LeavesThoseOfAboutTheSamePriorityAndAllWhereItDoesNotHelp) {
  World world;
  world.config.preemption.system_scheduler_enabled = true;
  world.add(make_node("n1"));
  world.run(job_of("near", 41, 1, 3500));
  world.run(job_of("low", 10, 1, 500));
  const auto eval = world.run(system_job("agent", 50, 1000));
  EXPECT_EQ(eval.failed_tg_allocs.at("web").dimension_exhausted.at("cpu"), 1);
  EXPECT_FALSE(eval.blocked_eval.empty());
  EXPECT_EQ(world.live("near").size(), 1U);
  EXPECT_EQ(world.live("low").size(), 1U) << "its end would not have made enough room";
}

TEST(Preemption, IsForTheTypesOfJobsThatOperatorsName) {
  World world;
  world.add_nodes(2);
  world.run(job_of("low", 10, 1, 4000));
  world.run(job_of("middle", 20, 1, 4000));
  EXPECT_FALSE(world.run(job_of("web", 60, 1, 1000)).failed_tg_allocs.empty());
  EXPECT_FALSE(world.run(system_job("agent", 60, 1000)).failed_tg_allocs.empty());
  world.config.preemption.service_scheduler_enabled = true;
  EXPECT_TRUE(world.run(job_of("shop", 60, 1, 1000)).failed_tg_allocs.empty());
  EXPECT_TRUE(world.live("low").empty()) << "of all nodes the one with the least important";
  EXPECT_EQ(world.live("middle").size(), 1U);
}

TEST(Preemption, TakesOneInstanceOfEachService) {
  for (const int nodes : {1, 4}) {
    World world;
    world.config.preemption.service_scheduler_enabled = true;
    for (const std::string id : {"a", "b"}) {
      for (int i = 0; i < 2; ++i) world.add(make_node(nodes == 1 ? "only" : id + std::to_string(i)));
      world.run(job_of(id, 20, 2, nodes * (id == "a" ? 1000 : 950)));
      for (const auto& alloc : world.live(id)) world.report(alloc->id, model::ClientStatus::running);
    }
    world.run(nodes == 1 ? job_of("urgent", 90, 1, 2000) : job_of("urgent", 90, 2, 4000));
    EXPECT_EQ(world.live("a").size(), 1U) << nodes;
    EXPECT_EQ(world.live("b").size(), 1U) << nodes;
  }
}

TEST(Preemption, PrefersAnAllocationThatDoesNotServe) {
  for (std::size_t starting = 0; starting < 4; ++starting) {
    World world;
    world.config.preemption.system_scheduler_enabled = true;
    world.add(make_node("n1"));
    world.run(job_of("web", 20, 4, 1000));
    const auto allocs = world.live("web");
    for (const auto& alloc : allocs)
      if (alloc != allocs[starting]) world.report(alloc->id, model::ClientStatus::running);
    world.run(system_job("agent", 50, 1000));
    EXPECT_EQ(world.live("agent").at(0)->preempted_allocations, std::vector{allocs[starting]->id});
  }
}

TEST(Preemption, FreesPorts) {
  World world;
  world.config.preemption.system_scheduler_enabled = true;
  world.add(make_node("n1"));
  const auto with_port = [](model::Job job) {
    model::NetworkResource network;
    network.reserved_ports = {{.label = "http", .value = 8080}};
    job.task_groups[0].networks = {network};
    return job;
  };
  world.run(with_port(job_of("old", 10, 1, 100)));
  world.run(job_of("other", 10, 1, 100));
  ASSERT_EQ(world.live("old").size(), 1U);
  EXPECT_TRUE(world.run(with_port(system_job("proxy", 50, 100))).failed_tg_allocs.empty());
  EXPECT_TRUE(world.live("old").empty());
  EXPECT_EQ(world.live("other").size(), 1U);
}

}  // namespace
