#include "core/server/leader/node_leave.hpp"

#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using core::server::AgentLife;

struct NodeLeave : testing::Test {
  World world;
  NodeLeave() { world.add(make_node("n1")); }

  state::Ref<model::Node> node() const { return world.state.node("n1"); }
  std::size_t leave(std::uint64_t life, core::Duration deadline = {}, bool knows_drains = true) {
    const auto commands = core::server::commands_to_leave(world.state, *node(), {"n1", "", life, deadline, true},
                                                          knows_drains, {{}, world.now}, world.rng);
    for (const state::Command& command : commands) world.apply(command);
    return commands.size();
  }
  void hear(AgentLife life) {
    if (const auto command = core::server::command_to_return(world.state, *node(), life, {{}, world.now}, world.rng))
      world.apply(*command);
  }
  void drain(std::optional<model::DrainStrategy> strategy, const std::string& message) {
    const model::NodeEvent event{message, "Drain", {}, world.now, 0};
    world.apply(state::DrainNode{"n1", strategy, false, !strategy, {}, event, {}, world.now});
  }
  void mark_ineligible() {
    const model::NodeEvent event{"Node marked as ineligible for scheduling", "Cluster", {}, world.now, 0};
    world.apply(state::UpdateNodeEligibility{"n1", model::Eligibility::ineligible, event, {}, world.now});
  }
};

TEST_F(NodeLeave, DrainsAsTheClientAsksAndOnlyOnce) {
  EXPECT_EQ(leave(1, 5min), 1U);
  ASSERT_TRUE(node()->drain_strategy);
  EXPECT_EQ(node()->drain_strategy->force_deadline, world.now + 5min);
  EXPECT_TRUE(node()->drain_strategy->ignore_system_jobs);
  EXPECT_EQ(leave(1, 5min), 0U);
  leave(2);
  EXPECT_TRUE(node()->drain_strategy->is_over(world.now));
}

TEST_F(NodeLeave, IsNotRepeatedAfterAnOperatorHasCancelledItsDrain) {
  leave(1, 5min);
  drain(std::nullopt, "Node drain disabled");
  EXPECT_EQ(leave(1, 5min), 0U);
  EXPECT_EQ(leave(2, 5min), 1U);
}

TEST_F(NodeLeave, IsUndoneByTheNextLifeOfTheAgentOnly) {
  leave(1);
  drain(std::nullopt, "Node drain complete");
  hear({1, false});
  EXPECT_FALSE(node()->ready());
  hear({2, true});
  EXPECT_TRUE(node()->ready());
}

TEST_F(NodeLeave, IsUndoneWhenTheAgentWasKilledHalfway) {
  leave(1, 5min);
  hear({2, true});
  EXPECT_TRUE(node()->ready());
}

TEST_F(NodeLeave, OfAnOlderClientAmongOlderServersIsUndoneWhenItStarts) {
  world.run(make_job("web", 1));
  leave(0, {}, false);
  EXPECT_FALSE(node()->drain_strategy);
  EXPECT_EQ(world.live("web").at(0)->desired_transition.migrate, true);
  hear({7, false});
  EXPECT_FALSE(node()->ready());
  hear({8, true});
  EXPECT_TRUE(node()->ready());
}

TEST_F(NodeLeave, LeavesANodeIneligibleThatWasSoBefore) {
  mark_ineligible();
  leave(1, 5min);
  hear({2, true});
  EXPECT_FALSE(node()->drain_strategy);
  EXPECT_FALSE(node()->ready());
}

TEST_F(NodeLeave, LeavesAnOperatorsDrainRunning) {
  drain(model::DrainStrategy{}, "Node drain strategy set");
  leave(1, 5min);
  hear({2, true});
  EXPECT_TRUE(node()->drain_strategy);
}

TEST_F(NodeLeave, IsNotUndoneAfterAnOperatorHasDecided) {
  leave(1);
  drain(std::nullopt, "Node drain complete");
  EXPECT_TRUE(core::server::has_left(*node()));
  mark_ineligible();
  hear({2, true});
  EXPECT_FALSE(node()->ready());
}

}  // namespace
