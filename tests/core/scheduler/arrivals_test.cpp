// A changed job is not scheduled while one of its machines still belongs to the old cluster.
#include <gtest/gtest.h>

#include "core/state/holds.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using model::ClientStatus;

// The job has one instance on each of two nodes, and a new version.
struct AwaitedNode : testing::Test {
  World world;

  AwaitedNode() {
    model::Job job = make_job("web", 2);
    job.task_groups[0].tasks[0].resources->cpu = 3000;
    for (const char* id : {"awaited", "moved"}) world.add(make_node(id));
    world.run(job);
    for (const auto& alloc : world.live("web")) world.report(alloc->id, ClientStatus::running);
    model::Node awaited = make_node("awaited");
    awaited.status = model::NodeStatus::initializing;
    awaited.status_description = state::node_not_moved;
    world.add(awaited);
    world.add(make_node("spare"));
    job.task_groups[0].tasks[0].env["VERSION"] = "2";
    world.run(job);
  }

  // Evaluates the job, and returns the status of its allocation on that node.
  ClientStatus status_on(const std::string& node_id) {
    world.process(world.new_eval("web", model::EvalTrigger::node_update));
    const auto allocs = world.allocs("web");
    EXPECT_EQ(allocs.size(), 2U);
    for (const auto& alloc : allocs)
      if (alloc->node_id == node_id) return alloc->client_status;
    return ClientStatus::pending;
  }
};

TEST_F(AwaitedNode, AnInstanceOnADeadMachineDoesNotCountAsRunning) {
  EXPECT_EQ(status_on("moved"), ClientStatus::running);
  world.set_status("moved", model::NodeStatus::down);
  EXPECT_EQ(status_on("moved"), ClientStatus::unknown);
  EXPECT_EQ(status_on("awaited"), ClientStatus::running);
}

TEST_F(AwaitedNode, AnInstanceOnAPurgedNodeIsLost) {
  world.apply(state::DeregisterNodes{.node_ids = {"moved"}});
  EXPECT_EQ(status_on("moved"), ClientStatus::lost);
}

}  // namespace
