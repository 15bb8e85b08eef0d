#include "core/server/leader/predecessors.hpp"

#include <gtest/gtest.h>

#include "core/server/leader/scheduling/evaluations.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using model::ClientStatus;

// The allocation `old` runs on n1, and a job update has placed its replacement on n2.
struct Predecessors : testing::Test {
  World world;
  std::string old;
  std::string successor;

  Predecessors() {
    for (const char* id : {"n1", "n2", "n3"}) world.add(make_node(id));
    old = move_to("n1");
    world.report(old, ClientStatus::running);
    successor = move_to("n2");
  }
  std::string move_to(const std::string& node) {
    model::Job job = make_job("web", 1);
    job.constraints.push_back({"${node.unique.id}", node, "="});
    job.task_groups[0].tasks[0].env["NODE"] = node;
    world.run(job);
    return world.live("web").at(0)->id;
  }
  bool waits(const std::string& id) const {
    return core::server::waits_for_predecessor(world.state, *world.state.alloc(id));
  }
};

TEST_F(Predecessors, AreWaitedForUntilTheyHaveEnded) {
  EXPECT_TRUE(waits(successor));
  world.report(old, ClientStatus::complete);
  EXPECT_FALSE(waits(successor));
}

TEST_F(Predecessors, AreNotWaitedForOnANodeThatIsSilent) {
  for (const auto status : {model::NodeStatus::disconnected, model::NodeStatus::down}) {
    world.set_status("n1", status);
    EXPECT_FALSE(waits(successor));
  }
}

TEST_F(Predecessors, AreMarkedLostWithTheirNode) {
  world.apply(state::DeregisterJob{"default", "web", false, std::nullopt, world.now});
  world.set_status("n1", model::NodeStatus::down);
  const auto evals = core::server::evaluations_of_node(world.state, *world.state.node("n1"),
                                                       model::EvalTrigger::node_update, {{}, world.now}, world.rng);
  ASSERT_EQ(evals.size(), 1U);
  world.apply(state::UpdateEvals{evals, world.now});
  world.process(*world.state.eval(evals[0].id));
  EXPECT_EQ(world.state.alloc(old)->client_status, ClientStatus::lost);
}

TEST_F(Predecessors, AreWaitedForBehindOneThatNeverStarted) {
  const std::string third = move_to("n3");
  world.report(successor, ClientStatus::complete);
  EXPECT_TRUE(waits(third));
  world.report(old, ClientStatus::complete);
  EXPECT_FALSE(waits(third));
}

TEST_F(Predecessors, ThatHaveFailedAreWaitedForWhileATaskStillRuns) {
  model::Allocation report = *world.state.alloc(old);
  report.client_status = ClientStatus::failed;
  world.apply(state::UpdateAllocsFromClient{{report}, {}, world.now});
  EXPECT_TRUE(waits(successor));
  world.report(old, ClientStatus::failed);
  EXPECT_FALSE(waits(successor));
}

}  // namespace
