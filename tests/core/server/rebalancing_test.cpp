// Tests the planning of a rebalance, and its execution by the duty and the real scheduler.
#include "core/server/leader/rebalancing.hpp"

#include <algorithm>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "core/scheduler/rebalance.hpp"
#include "tests/core/server/decision_table.hpp"

namespace {
using namespace tests;

model::Job spread_job(const std::string& id, std::int32_t count) {
  model::Job job = make_job(id, count);
  job.spreads.push_back({.attribute = "${node.unique.id}", .weight = 50});
  return job;
}

model::Affinity affinity_for(const std::string& node, std::int8_t weight = 100) {
  return {.l_target = "${node.unique.id}", .r_target = node, .operand = "=", .weight = weight};
}

struct RebalanceRig {
  DutyBench<core::server::Rebalancing> bench;
  World& world = bench.world;
  RebalanceRig() { world.add_nodes(1); }

  void report(bool healthy = true) {
    state::UpdateAllocsFromClient update{{}, {}, world.now};
    world.state.hot_allocs([&](const auto& stored) {
      if (stored->client_terminal()) return true;
      model::Allocation& alloc = update.allocs.emplace_back(*stored);
      alloc.client_status = alloc.server_terminal() ? model::ClientStatus::complete : model::ClientStatus::running;
      alloc.task_states["server"].state = model::TaskRunState::running;
      if (!alloc.deployment_status) alloc.deployment_status = model::AllocDeploymentStatus{.healthy = healthy};
      return true;
    });
    bench.apply(update);
  }
  void run(const model::Job& job) {
    world.run(job);
    report();
  }
  scheduler::RebalancePlan plan(std::uint64_t steps = scheduler::max_rebalance_steps) const {
    std::vector<state::Ref<model::Job>> jobs;
    world.state.jobs("*", "", [&](const auto& job) { return jobs.emplace_back(job) != nullptr; });
    core::base::Budget budget({.steps = steps});
    return scheduler::plan_rebalance(world.state, jobs, budget);
  }
  state::Ref<model::Rebalance> latest() const { return world.state.row<state::Rebalances>(state::Rebalances::latest); }
  void look() {
    bench.wait(1s);
    bench.commit();
  }
  void start() {
    EXPECT_EQ(bench.apply(state::StartRebalance{{.id = "r", .moves = plan().moves}, world.now}), "");
    look();
  }
  void finish(bool healthy = true) {
    for (int round = 0; round < 200 && latest()->is_running(); ++round) {
      for (const auto& eval : world.evals(model::EvalStatus::pending)) world.process(*eval);
      report(healthy);
      look();
    }
  }
  std::ptrdiff_t moves(model::MoveStatus status) const {
    return std::ranges::count(latest()->moves, status, &model::RebalanceMove::status);
  }
  std::ptrdiff_t on(const std::string& node) const {
    return std::ranges::count(world.live("web"), node, &model::Allocation::node_id);
  }
  std::ptrdiff_t marked() const {
    return std::ranges::count_if(world.live("web"),
                                 [](const auto& one) { return one->desired_transition.migrate == true; });
  }
  void crowd(const model::Job& job) {
    run(job);
    world.add(make_node("n1"));
    world.add(make_node("n2"));
  }
};

struct Rebalanced : testing::Test, RebalanceRig {};

TEST_F(Rebalanced, Decides) {
  using core::server::Rebalancing;
  crowd(spread_job("web", 3));
  expect_decisions<Rebalancing>(world, {{"there is no rebalance", {}, ""}});
  bench.apply(state::StartRebalance{{.id = "r", .moves = plan().moves}, world.now});
  expect_decisions<Rebalancing>(
      world, {
                 {"it has started", {}, "move 0 moving"},
                 {"the job has changed", [&] { world.submit(spread_job("web", 4)); }, "move 0 skipped, move 1 skipped"},
             });
  look();
  const auto place = [&] { world.process(*world.evals(model::EvalStatus::pending).at(0)); };
  expect_decisions<Rebalancing>(world, {
                                           {"the move waits for its evaluation", {}, ""},
                                           {"the replacement is starting", place, ""},
                                           {"it is healthy",
                                            [&] {
                                              place();
                                              report();
                                            },
                                            "move 0 complete"},
                                           {"it is unhealthy",
                                            [&] {
                                              place();
                                              report(false);
                                            },
                                            "move 0 failed, halted"},
                                       });
}

TEST_F(Rebalanced, MakesTheFewestMovesAtThePaceOfTheMigrateBlock) {
  model::Job job = spread_job("web", 7);
  job.task_groups[0].migrate = model::MigrateStrategy{.max_parallel = 2, .healthy_deadline = 1min};
  crowd(job);
  start();
  look();
  EXPECT_EQ(marked(), 2);
  finish();
  EXPECT_EQ(moves(model::MoveStatus::complete), 4);
  EXPECT_EQ(on("n1"), 2);
  EXPECT_EQ(on("n2"), 2);
  EXPECT_EQ(plan().stays.at(0).reason, "no node is better");
}

TEST_F(Rebalanced, FollowsSpreadTargets) {
  model::Job job = spread_job("web", 4);
  job.spreads[0].spread_target = {{"n1", 75}, {"n2", 25}};
  crowd(job);
  start();
  finish();
  EXPECT_EQ(on("n1"), 3);
  EXPECT_EQ(on("n2"), 1);
}

TEST_F(Rebalanced, DoesNotPutAWholeGroupOnItsPreferredNode) {
  model::Job job = make_job("web", 3);
  job.affinities = {affinity_for("n1")};
  crowd(job);
  start();
  finish();
  EXPECT_EQ(on("n1"), 2);
  EXPECT_EQ(on("n0"), 1);
}

TEST_F(Rebalanced, NeitherStopsNorPreemptsWhenTheNodeHasFilledUp) {
  world.config.preemption.service_scheduler_enabled = true;
  crowd(spread_job("web", 3));
  start();
  model::Job filler = make_job("filler", 8);
  filler.priority = 1;
  filler.constraints = {{"${node.unique.id}", "n1", "="}};
  run(filler);
  finish();
  EXPECT_EQ(moves(model::MoveStatus::skipped), 2);
  EXPECT_EQ(world.allocs("web").size(), 3U);
  EXPECT_EQ(on("n0"), 3);
  EXPECT_EQ(marked(), 0);
  EXPECT_EQ(world.live("filler").size(), 8U);
  EXPECT_TRUE(world.evals(model::EvalStatus::blocked).empty());
  EXPECT_EQ(plan().stays.at(1).reason, "name-n1 would be better, but has no room (cpu)");
}

TEST_F(Rebalanced, HaltsAfterAnUnhealthyReplacement) {
  crowd(spread_job("web", 3));
  start();
  finish(false);
  EXPECT_EQ(latest()->status, model::RebalanceStatus::halted);
  EXPECT_EQ(on("n0"), 2);
}

TEST_F(Rebalanced, CancellingRemovesTheMarks) {
  crowd(spread_job("web", 3));
  start();
  ASSERT_EQ(marked(), 1);
  EXPECT_NE(bench.apply(state::StartRebalance{{.id = "second"}, world.now}), "");
  bench.apply(state::UpdateRebalance{.rebalance_id = "r", .status = model::RebalanceStatus::cancelled});
  look();
  EXPECT_EQ(marked(), 0);
  EXPECT_EQ(bench.duty.deadline(), core::Instant::never());
}

TEST_F(Rebalanced, SaysThatAPlanIsPartial) {
  crowd(spread_job("web", 3));
  EXPECT_FALSE(plan().is_partial);
  EXPECT_TRUE(plan(100).is_partial);
}

TEST(RebalancePlan, LeavesMountedDataAlone) {
  const std::pair<const char*, bool> configs[] = {
      {R"({"volumes": ["local/a.conf:/etc/a.conf", "../alloc/data:/data"]})", true},
      {R"({"mount": [{"type": "tmpfs"}, {"type": "bind", "source": "secrets"}]})", true},
      {R"({"volumes": ["/srv/db:/data"]})", false},
      {R"({"volumes": ["localdb:/data"]})", false},
      {R"({"volumes": ["local/../../..:/data"]})", false},
      {R"({"volumes": ["${meta.path}:/data"]})", false},
      {R"({"volumes": ["local:/data"], "volume_driver": "local"})", false},
      {R"({"mount": {"source": "local"}})", false},
      {R"({"mounts": [{"type": "bind", "source": "/srv"}]})", false},
      {R"({"image_path": "/srv/disk.qcow2"})", false}};
  for (const auto& [config, moves] : configs) {
    RebalanceRig rig;
    model::Job job = spread_job("web", 2);
    job.task_groups[0].tasks[0].config = boost::json::parse(config);
    rig.crowd(job);
    EXPECT_EQ(!rig.plan().moves.empty(), moves) << config;
  }
}

model::Job random_balanced_job(core::Rng& rng, const std::string& id) {
  model::Job job = spread_job(id, 1 + static_cast<std::int32_t>(rng.below(4)));
  model::TaskGroup& group = job.task_groups[0];
  group.tasks[0].resources->cpu = 500 * (1 + static_cast<std::int32_t>(rng.below(3)));
  group.migrate =
      model::MigrateStrategy{.max_parallel = 1 + static_cast<std::int32_t>(rng.below(3)), .healthy_deadline = 1h};
  if (rng.below(2) == 0) job.spreads[0].attribute = "${meta.rack}";
  if (rng.below(3) == 0) job.spreads[0].spread_target = {{"1", 70}};
  if (rng.below(3) == 0) job.spreads.clear();
  if (rng.below(4) == 0) job.constraints = {{"${meta.rack}", "2", "distinct_property"}};
  if (rng.below(4) == 0) group.constraints = {{"", "true", "distinct_hosts"}};
  job.affinities.push_back(affinity_for("n" + std::to_string(rng.below(5))));
  job.affinities.push_back(affinity_for("n" + std::to_string(rng.below(5)), -40));
  return job;
}

TEST(RebalancePlan, IsCarriedOutExactlyAndLeavesNothingToMove) {
  std::ptrdiff_t moved = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    core::Rng rng{seed};
    RebalanceRig rig;
    for (int at = 1; at < 5; ++at) {
      if (at == 3)
        for (const char* const id : {"a", "b", "c", "d", "e"}) rig.run(random_balanced_job(rng, id));
      model::Node node = make_node("n" + std::to_string(at));
      node.meta["rack"] = std::to_string(rng.below(3));
      rig.world.add(node);
    }
    rig.start();
    rig.finish();
    ASSERT_EQ(rig.moves(model::MoveStatus::complete), std::ssize(rig.latest()->moves)) << "seed " << seed;
    ASSERT_TRUE(rig.plan().moves.empty()) << "seed " << seed;
    moved += rig.moves(model::MoveStatus::complete);
  }
  EXPECT_GT(moved, 200);
}

}  // namespace
