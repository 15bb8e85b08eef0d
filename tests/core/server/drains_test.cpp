// Tests the order, parallelism and completion of node drains.
#include "core/server/leader/drains.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "tests/core/server/decision_table.hpp"

namespace {
using namespace tests;

struct Draining : testing::Test {
  DutyBench<core::server::Drains> bench;
  World& world = bench.world;
  Draining() { world.add_nodes(1); }

  void report_healthy(model::Allocation alloc) {
    alloc.client_status = model::ClientStatus::running;
    alloc.task_states["server"].state = model::TaskRunState::running;
    alloc.task_states["server"].started_at = world.now;
    alloc.deployment_status = model::AllocDeploymentStatus{.healthy = true};
    bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  }
  void run_healthy(const model::Job& job) {
    world.run(job);
    for (const auto& alloc : world.live(job.id)) report_healthy(*alloc);
  }
  void look(core::Duration after = 1s) {
    bench.wait(after);
    bench.commit();
  }
  void drain(bool ignore_system_jobs = false) {
    const model::DrainStrategy strategy{1h, ignore_system_jobs, world.now + 1h, world.now};
    bench.apply(state::DrainNode{.node_id = "n0", .drain = strategy, .meta = {}});
    look();
  }
  std::ptrdiff_t marked(const std::string& job) const {
    return std::ranges::count_if(world.allocs(job),
                                 [](const auto& one) { return one->desired_transition.migrate == true; });
  }
};

TEST_F(Draining, Decides) {
  using core::server::Drains;
  const auto start = [&](core::Duration deadline, bool ignore_system_jobs = false) {
    const model::DrainStrategy strategy{deadline, ignore_system_jobs, world.now + deadline, world.now};
    world.apply(state::DrainNode{.node_id = "n0", .drain = strategy, .meta = {}});
  };
  const auto run = [&](const char* type) {
    model::Job job = make_job(type, type == std::string_view("system") ? 1 : 2);
    job.type = type;
    run_healthy(job);
  };
  const auto mark_all = [&] {
    state::UpdateDesiredTransition command{{}, {}, world.now};
    for (const auto& alloc : world.live("service")) command.transitions[alloc->id].migrate = true;
    world.apply(command);
    world.new_eval("service", model::EvalTrigger::node_drain);
  };
  const auto silence = [&] { world.set_status("n0", model::NodeStatus::disconnected); };
  const auto after_deadline = [&] { world.now = world.now + 2h; };
  expect_decisions<Drains>(world,
                           {
                               {"no drain", [&] { run("service"); }, ""},
                               {"an empty node", [&] { start(1h); }, "end drain of n0"},
                               {"a service",
                                [&] {
                                  run("service");
                                  start(1h);
                                },
                                "migrate 1, evaluate service (node-drain)"},
                               {"a service, by force",
                                [&] {
                                  run("service");
                                  start(-1s);
                                },
                                "migrate 2, evaluate service (node-drain)"},
                               {"batch and system jobs",
                                [&] {
                                  run("batch");
                                  run("system");
                                  start(1h);
                                },
                                ""},
                               {"the same, after the deadline",
                                [&] {
                                  run("batch");
                                  run("system");
                                  start(1h);
                                  after_deadline();
                                },
                                "migrate 2, evaluate batch (node-drain); migrate 1, evaluate system (node-drain)"},
                               {"only a system job",
                                [&] {
                                  run("system");
                                  start(1h);
                                },
                                "migrate 1, evaluate system (node-drain)"},
                               {"only a system job that is ignored",
                                [&] {
                                  run("system");
                                  start(1h, true);
                                },
                                "end drain of n0"},
                               {"marked allocations wait for room",
                                [&] {
                                  run("service");
                                  start(1h);
                                  mark_all();
                                },
                                ""},
                               {"the same, after the deadline",
                                [&] {
                                  run("service");
                                  start(1h);
                                  mark_all();
                                  after_deadline();
                                },
                                "migrate 2, evaluate service (node-drain)"},
                               {"they were evaluated after it",
                                [&] {
                                  run("service");
                                  start(1h);
                                  after_deadline();
                                  mark_all();
                                },
                                ""},
                               {"the same, on a silent node",
                                [&] {
                                  run("service");
                                  start(1h);
                                  silence();
                                  after_deadline();
                                  mark_all();
                                },
                                "end drain of n0"},
                           });
}

TEST_F(Draining, MovesTheNextOneWhenTheReplacementIsHealthy) {
  run_healthy(make_job("web", 3));
  world.add(make_node("other"));
  drain();
  EXPECT_EQ(marked("web"), 1);
  world.process(world.new_eval("web", model::EvalTrigger::node_drain));
  look();
  EXPECT_EQ(marked("web"), 1);
  for (const auto& alloc : world.live("web")) report_healthy(*alloc);
  look();
  EXPECT_EQ(marked("web"), 2);
}

TEST_F(Draining, KeepsTheLastInstanceThatServes) {
  world.add(make_node("other"));
  model::Job job = make_job("web", 2);
  job.constraints.push_back({"", "true", "distinct_hosts"});
  run_healthy(job);
  const auto live = world.live("web");
  model::Allocation sick = *live.at(live[0]->node_id == "other" ? 0 : 1);
  sick.unhealthy_checks = {{"web", "alive"}};
  report_healthy(sick);
  drain();
  EXPECT_EQ(marked("web"), 0);
  sick.unhealthy_checks.clear();
  report_healthy(sick);
  look();
  EXPECT_EQ(marked("web"), 1);
}

TEST_F(Draining, WaitsForNoOtherInstanceIfTheReplacementStartsFirst) {
  model::Job job = make_job("web", 3);
  job.task_groups[0].migrate = model::MigrateStrategy{1, "checks", 10s, 5min, true};
  run_healthy(job);
  model::Allocation failed = *world.live("web").at(0);
  failed.client_status = model::ClientStatus::failed;
  bench.apply(state::UpdateAllocsFromClient{{failed}, {}, world.now});
  drain();
  look();
  EXPECT_EQ(marked("web"), 1);
}

TEST_F(Draining, DoesNotCountAnInstanceThatAnUpdateIsAboutToStop) {
  for (const char* const id : {"n0", "other"}) {
    model::Node node = make_node(id);
    node.attributes[model::handover_attribute] = "true";
    world.add(node);
  }
  model::Job job = make_job("web", 2);
  job.constraints.push_back({"", "true", "distinct_hosts"});
  job.task_groups[0].update = model::UpdateStrategy{.max_parallel = 1, .start_before_stop = true};
  run_healthy(job);
  job.task_groups[0].tasks[0].env["RELEASE"] = "2";
  world.run(job);
  ASSERT_EQ(world.live("web").size(), 3U);
  for (const auto& alloc : world.live("web"))
    if (!alloc->handover && alloc->next_allocation.empty())
      bench.apply(state::DrainNode{.node_id = alloc->node_id, .drain = model::DrainStrategy{}, .meta = {}});
  look();
  EXPECT_EQ(marked("web"), 0);
}

TEST_F(Draining, MovesASickInstanceFirst) {
  run_healthy(make_job("web", 3));
  model::Allocation sick = *world.live("web").at(2);
  sick.unhealthy_checks = {{"web", "alive"}};
  report_healthy(sick);
  drain();
  EXPECT_EQ(marked("web"), 1);
  EXPECT_EQ(world.state.alloc(sick.id)->desired_transition.migrate, true);
}

TEST_F(Draining, GoesOnWhenALowerCountAllowsIt) {
  model::Job job = make_job("web", 2);
  run_healthy(job);
  world.report(world.live("web").at(0)->id, model::ClientStatus::failed);
  drain();
  look();
  ASSERT_EQ(marked("web"), 0);
  job.task_groups[0].count = 1;
  bench.apply(state::RegisterJob{job, {}, {}, world.now});
  look();
  EXPECT_EQ(marked("web"), 1);
}

TEST_F(Draining, DoesNotMoveMoreBecauseCanariesRun) {
  model::Job job = make_job("web", 3);
  job.task_groups[0].update = model::UpdateStrategy{.max_parallel = 1, .canary = 2};
  run_healthy(job);
  job.task_groups[0].tasks[0].env["RELEASE"] = "2";
  run_healthy(job);
  ASSERT_EQ(world.live("web").size(), 5U);
  drain();
  look();
  EXPECT_EQ(marked("web"), 1);
}

TEST_F(Draining, TakesCsiPluginsLastEvenWhereSystemJobsStay) {
  model::Job plugin = make_job("controller", 1);
  plugin.task_groups[0].tasks[0].csi_plugin_config.emplace();
  model::Job system = make_job("logs", 1);
  system.type = "system";
  model::Job batch = make_job("sums", 1);
  batch.type = "batch";
  for (const model::Job& job : {plugin, system, batch}) run_healthy(job);
  drain(true);
  EXPECT_EQ(marked("controller") + marked("sums"), 0);
  model::Allocation done = *world.live("sums")[0];
  done.client_status = model::ClientStatus::complete;
  bench.apply(state::UpdateAllocsFromClient{{done}, {}, world.now});
  look();
  EXPECT_EQ(marked("controller"), 1);
  EXPECT_EQ(marked("logs"), 0);
}

TEST_F(Draining, EndsAtItsDeadlineOnADisconnectedNodeAfterAllIsMarked) {
  run_healthy(make_job("web", 3));
  drain();
  world.set_status("n0", model::NodeStatus::disconnected);
  look(1h);
  EXPECT_EQ(marked("web"), 3);
  EXPECT_TRUE(world.state.node("n0")->drain_strategy);
  look();
  EXPECT_FALSE(world.state.node("n0")->drain_strategy);
}

TEST_F(Draining, CountsWhatAnotherDrainForcesOutAtTheSameMoment) {
  world.add(make_node("other"));
  model::Job job = make_job("web", 2);
  job.constraints.push_back({"", "true", "distinct_hosts"});
  run_healthy(job);
  bench.apply(state::DrainNode{.node_id = "other", .drain = model::DrainStrategy{.deadline = -1s}, .meta = {}});
  drain();
  EXPECT_EQ(marked("web"), 1);
}

}  // namespace
