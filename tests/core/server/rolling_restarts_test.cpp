// Tests who gets a turn to restart for a template, and when.
#include "core/server/leader/rolling_restarts.hpp"

#include <gtest/gtest.h>

#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/pacing.hpp"
#include "tests/core/server/decision_table.hpp"

namespace {
using namespace tests;

struct InTurns : testing::Test {
  DutyBench<core::server::RollingRestarts> bench;
  World& world = bench.world;
  model::Job job = make_job("web", 4);
  std::vector<std::string> ids;  // in the order of their turns

  void begin_roll(std::int32_t max_parallel) {
    world.add_nodes(4);
    world.run(job);
    for (const auto& alloc : world.live("web")) ids.push_back(alloc->id);
    for (std::size_t at = 0; at < ids.size(); ++at) restart(at);
    look(1h);
    for (std::size_t at = 0; at < ids.size(); ++at) ask(at, max_parallel);
  }
  void ask(std::size_t at, std::int32_t max_parallel) {
    model::Allocation alloc = *world.state.alloc(ids[at]);
    alloc.task_states["server"].restart_max_parallel = max_parallel;
    bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  }
  void restart(std::size_t at, bool serves = true, model::ClientStatus status = model::ClientStatus::running) {
    model::Allocation alloc = *world.state.alloc(ids[at]);
    model::TaskState& task = alloc.task_states["server"];
    task = {.state = model::TaskRunState::running, .restarts = task.restarts + 1, .started_at = world.now};
    alloc.client_status = status;
    alloc.deployment_status = model::AllocDeploymentStatus{.healthy = true};
    alloc.unhealthy_checks.resize(serves ? 0 : 1);
    bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    look();
  }
  /// Returns a letter for each allocation: T has a turn, H is marked as halted.
  std::string look(core::Duration after = 1s) {
    bench.wait(after);
    bench.commit();
    std::string out;
    for (const std::string& id : ids) {
      const auto turn = world.state.alloc(id)->desired_transition.restart_turn;
      out += turn == nullptr ? '.' : turn->halted.empty() ? 'T' : 'H';
    }
    return out;
  }
};

TEST_F(InTurns, Decides) {
  using core::server::RollingRestarts;
  begin_roll(2);
  const auto stop = [&] { world.apply(state::DeregisterJob{"default", "web", false, std::nullopt, world.now}); };
  expect_decisions<RollingRestarts>(world, {{"all ask", {}, "give turn 2"}, {"the job is stopped", stop, ""}});
  ASSERT_EQ(look(), "TT..");
  const auto lose = [&] { world.set_status(world.state.alloc(ids[0])->node_id, model::NodeStatus::disconnected); };
  expect_decisions<RollingRestarts>(world, {{"two have turns", {}, ""}, {"one's node is silent", lose, "end turn 1"}});
}

TEST_F(InTurns, PassesTheTurnOnAfterMinHealthyTimeAndThenRests) {
  begin_roll(2);
  EXPECT_EQ(look(), "TT..");
  restart(0);
  EXPECT_EQ(look(9s), "TT..");
  EXPECT_EQ(look(), ".TT.");
  restart(1);
  restart(2);
  EXPECT_EQ(look(10s), "...T");
  restart(3);
  EXPECT_EQ(look(10s), "....");
  look();
  EXPECT_EQ(bench.duty.deadline(), core::Instant::never());
}

TEST_F(InTurns, ACrashStartsMinHealthyTimeAgain) {
  begin_roll(1);
  look();
  restart(0);
  look(8s);
  restart(0);
  EXPECT_EQ(look(8s), "T...");
}

TEST_F(InTurns, ASecondChangeQueuesBehindTheOthers) {
  begin_roll(1);
  look();
  restart(0);
  ask(0, 1);
  EXPECT_EQ(look(10s), ".T..");
}

TEST_F(InTurns, HaltsUntilTheValueIsCorrected) {
  begin_roll(1);
  look();
  restart(0, false);
  EXPECT_EQ(look(4min), "T...");
  EXPECT_EQ(look(2min), "THHH");
  ask(0, 1);
  look();
  EXPECT_EQ(world.state.alloc(ids[0])->desired_transition.restart_turn->tasks.at("server"), 2U);
  restart(0);
  EXPECT_EQ(look(10s), ".T..");
}

TEST_F(InTurns, AFailedSystemAllocationHaltsTheRoll) {
  job.type = "system";
  job.task_groups[0].count = 1;
  begin_roll(1);
  look();
  restart(0, false, model::ClientStatus::failed);
  EXPECT_EQ(look(6min), "THHH");
}

TEST_F(InTurns, ASystemJobGoesOnWithoutALostNode) {
  job.type = "system";
  job.task_groups[0].count = 1;
  begin_roll(1);
  look();
  bench.apply(state::UpdateNodeStatus{world.state.alloc(ids[0])->node_id, model::NodeStatus::down, {}, {}, world.now});
  EXPECT_EQ(look(), ".T..");
}

TEST_F(InTurns, YieldsToAMigrationThatIsEarlierInTheLog) {
  begin_roll(1);
  bench.wait(1s);
  ASSERT_EQ(bench.proposed.size(), 1U);
  bench.apply(state::UpdateDesiredTransition{{{ids[3], {.migrate = true}}}, {}, world.now});
  EXPECT_EQ(look(), "....");
  EXPECT_EQ(look(), "....");
}

TEST_F(InTurns, DrainsAndUpdatesCountATurnAsOutOfService) {
  begin_roll(1);
  ASSERT_EQ(look(), "T...");
  const auto wish_of = [&](const model::Allocation& alloc) {
    return alloc.id == ids[1] ? scheduler::MoveWish::move : scheduler::MoveWish::stay;
  };
  EXPECT_TRUE(scheduler::next_moves(world.state, job, wish_of).empty());
  job.task_groups[0].update = model::UpdateStrategy{.max_parallel = 1};
  job.task_groups[0].tasks[0].env["RELEASE"] = "2";
  world.run(job);
  for (std::size_t at = 0; at < ids.size(); ++at) EXPECT_EQ(world.state.alloc(ids[at])->terminal(), at == 0);
}

TEST_F(InTurns, AChangeOfMaxParallelIsInPlace) {
  job.task_groups[0].tasks[0].templates.emplace_back();
  model::Job changed = job;
  changed.task_groups[0].tasks[0].templates[0].max_parallel = 2;
  EXPECT_FALSE(scheduler::needs_replacement(job, changed, "web"));
  changed.task_groups[0].tasks[0].templates[0].embedded_tmpl = "other";
  EXPECT_TRUE(scheduler::needs_replacement(job, changed, "web"));
}

}  // namespace
