// Tests system and sysbatch jobs while the set of nodes changes.
#include <algorithm>
#include <map>
#include <set>

#include <gtest/gtest.h>

#include "core/scheduler/reconcile.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using model::ClientStatus;
using model::DeploymentStatus;
using model::EvalTrigger;
using model::NodeStatus;

struct OnAllNodes : testing::Test {
  World world;
  using Alloc = state::Ref<model::Allocation>;

  static model::Job version(const std::string& release, std::int32_t max_parallel = 1, std::int32_t canary = 0) {
    model::Job job = make_job("logs", 1);
    job.type = "system";
    job.task_groups[0].update =
        model::UpdateStrategy{.max_parallel = max_parallel, .progress_deadline = 10min, .canary = canary};
    job.task_groups[0].tasks[0].env["RELEASE"] = release;
    return job;
  }
  static model::Job sysbatch(const std::string& release) {
    model::Job job = version(release);
    job.type = "sysbatch";
    job.task_groups[0].update.reset();
    return job;
  }
  static bool has_verdict(const Alloc& alloc) { return alloc->deployment_status && alloc->deployment_status->healthy; }

  std::vector<Alloc> of_release(const std::string& release) const {
    auto out = world.live("logs");
    std::erase_if(out,
                  [&](const Alloc& one) { return one->job->task_groups[0].tasks[0].env.at("RELEASE") != release; });
    return out;
  }
  Alloc on(const std::string& node_id) const {
    for (const Alloc& alloc : world.live("logs"))
      if (alloc->node_id == node_id) return alloc;
    return nullptr;
  }
  model::Evaluation evaluate() { return world.process(world.new_eval("logs", EvalTrigger::node_update)); }
  void report_healthy(model::Allocation alloc) {
    alloc.client_status = ClientStatus::running;
    alloc.task_states["server"].state = model::TaskRunState::running;
    alloc.deployment_status = model::AllocDeploymentStatus{.healthy = true, .timestamp = world.now};
    world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  }
  /// Marks all allocations on reachable nodes healthy and evaluates the job.
  void get_healthy(int times = 1) {
    for (int i = 0; i < times; ++i) {
      for (const Alloc& alloc : world.live("logs"))
        if (world.state.node(alloc->node_id)->status == NodeStatus::ready) report_healthy(*alloc);
      evaluate();
    }
  }
  void set_eligible(const std::string& node_id, bool eligible) {
    const auto eligibility = eligible ? model::Eligibility::eligible : model::Eligibility::ineligible;
    world.apply(state::UpdateNodeEligibility{node_id, eligibility, {}, {}, world.now});
  }
  void mark_to_move(const Alloc& alloc) {
    world.apply(state::UpdateDesiredTransition{{{alloc->id, {.migrate = true}}}, {}, world.now});
  }
  void add_small_node(const std::string& id, std::int32_t memory_mb) {
    model::Node node = make_node(id);
    node.node_resources.memory.memory_mb = memory_mb;
    world.add(node);
  }
  void run_first(int nodes, const model::Job& job) {
    world.add_nodes(nodes);
    world.run(job);
    get_healthy();
    ASSERT_EQ(deployment().status, DeploymentStatus::successful);
  }
  model::Deployment deployment() const { return *world.state.latest_deployment("default", "logs"); }
  model::DeploymentState progress() const { return deployment().task_groups.at("web"); }
  void promote() { world.apply(state::PromoteDeployment{deployment().id, {}, {}, world.now}); }
};

TEST_F(OnAllNodes, ADeploymentDoesNotWaitForANodeThatHasLeft) {
  run_first(3, version("1"));
  world.run(version("2"));
  EXPECT_EQ(progress().desired_total, 3);
  set_eligible(of_release("1")[0]->node_id, false);
  get_healthy(2);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
  EXPECT_EQ(progress().desired_total, 2);
  EXPECT_EQ(of_release("1").size(), 1U) << "an ineligible node keeps what it has";
}

TEST_F(OnAllNodes, TheNextNodeGetsTheWholeDeadlineWhenTheOneInFlightDies) {
  run_first(3, version("1"));
  world.run(version("2"));
  world.now = world.now + 9min;
  world.set_status(of_release("2")[0]->node_id, NodeStatus::down);
  evaluate();
  EXPECT_EQ(of_release("2").size(), 2U);
  EXPECT_EQ(progress().require_progress_by, world.now + 10min);
  get_healthy(2);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

TEST_F(OnAllNodes, ADeploymentWaitsForANodeThatJoins) {
  run_first(2, version("1"));
  world.run(version("2"));
  world.add(make_node("new"));
  evaluate();
  EXPECT_EQ(progress().desired_total, 3);
  report_healthy(*on("new"));
  evaluate();
  EXPECT_EQ(of_release("1").size(), 1U) << "the first node is still in flight";
  EXPECT_FALSE(progress().is_done());
}

TEST_F(OnAllNodes, NodesThatMissedADeploymentAreUpdatedOneByOneWithoutAnother) {
  run_first(3, version("1", 1, 50));
  for (const char* id : {"n1", "n2"}) world.set_status(id, NodeStatus::down);
  world.run(version("2", 1, 50));
  get_healthy();
  promote();
  evaluate();
  const model::Deployment finished = deployment();
  ASSERT_EQ(finished.status, DeploymentStatus::successful);
  for (const char* id : {"n1", "n2"}) world.set_status(id, NodeStatus::ready);
  evaluate();
  evaluate();
  EXPECT_EQ(of_release("2").size(), 2U);
  EXPECT_EQ(deployment().id, finished.id);
  world.apply(state::DeleteEvals{{}, {}, {finished.id}});
  get_healthy();
  EXPECT_EQ(of_release("2").size(), 3U);
  EXPECT_EQ(deployment().job_version, 0U) << "nor when the deployment has been collected";
}

TEST_F(OnAllNodes, ALateUpdateWaitsWhileAnotherInstanceFailsItsChecks) {
  run_first(2, version("1"));
  set_eligible("n1", false);
  model::Job second = version("2");
  second.task_groups[0].update->health_check = "checks";
  world.run(second);
  get_healthy();
  ASSERT_EQ(deployment().status, DeploymentStatus::successful);
  model::Allocation failing = *on("n0");
  failing.unhealthy_checks.emplace_back();
  report_healthy(failing);
  set_eligible("n1", true);
  evaluate();
  EXPECT_EQ(of_release("1").size(), 1U);
  failing.unhealthy_checks.clear();
  report_healthy(failing);
  evaluate();
  EXPECT_EQ(of_release("2").size(), 2U);
}

TEST_F(OnAllNodes, ALateUpdateThatFailsIsRetriedOnceHoweverManyNodesFollow) {
  run_first(5, version("1"));
  const auto late = {"n1", "n2", "n3", "n4"};
  for (const char* id : late) world.set_status(id, NodeStatus::down);
  world.run(version("2"));
  get_healthy();
  ASSERT_EQ(deployment().status, DeploymentStatus::successful);
  for (const char* id : late) world.set_status(id, NodeStatus::ready);
  evaluate();
  std::map<std::string, int> failures;
  for (int round = 0; round < 10; ++round) {
    for (const Alloc& alloc : of_release("2")) {
      if (alloc->node_id == "n0") continue;
      world.report(alloc->id, ClientStatus::failed);
      ++failures[alloc->node_id];
    }
    world.process(world.new_eval("logs", EvalTrigger::rolling_update));
  }
  for (const char* id : late) EXPECT_EQ(failures[id], 2) << id;
  world.process(world.new_eval("logs", EvalTrigger::job_register));
  EXPECT_EQ(of_release("2").size(), 5U);
}

TEST_F(OnAllNodes, ACanaryWhoseNodeDiesIsTriedOnAnother) {
  run_first(3, version("1", 2, 60));
  world.run(version("2", 2, 60));
  ASSERT_EQ(progress().desired_canaries, 2);
  const auto canaries = of_release("2");
  for (const Alloc& canary : canaries) world.set_status(canary->node_id, NodeStatus::down);
  evaluate();
  EXPECT_EQ(of_release("1").size(), 0U);
  EXPECT_EQ(progress().desired_canaries, 1) << "only one node is left";
  get_healthy();
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  promote();
  evaluate();
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

TEST_F(OnAllNodes, ANodeWithoutRoomKeepsTheOldVersionAndHoldsNobodyUp) {
  add_small_node("a-small", 300);
  add_small_node("a-tiny", 100);
  run_first(2, version("1"));
  model::Job larger = version("2");
  larger.task_groups[0].tasks[0].resources->memory_mb = 512;
  world.run(larger);
  get_healthy(2);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
  EXPECT_EQ(of_release("2").size(), 2U);
  EXPECT_EQ(on("a-small")->job->version, 0U);
  EXPECT_FALSE(world.evals(model::EvalStatus::blocked).empty());
}

TEST_F(OnAllNodes, AVersionThatFitsNowhereIsNotSuccessful) {
  run_first(2, version("1"));
  model::Job huge = version("2");
  huge.task_groups[0].tasks[0].resources->memory_mb = 100'000;
  world.run(huge);
  evaluate();
  EXPECT_EQ(of_release("1").size(), 2U);
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  EXPECT_FALSE(progress().is_done());
}

TEST_F(OnAllNodes, ANewConstraintEmptiesNodesOnlyAfterThePromotion) {
  run_first(3, version("1", 1, 50));
  model::Job narrower = version("2", 1, 50);
  narrower.constraints.push_back({"${node.unique.name}", "name-n0", "="});
  world.run(narrower);
  get_healthy();
  EXPECT_EQ(of_release("1").size(), 2U);
  promote();
  evaluate();
  EXPECT_EQ(world.live("logs").size(), 1U);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

TEST_F(OnAllNodes, AVersionDoesNotSucceedBecauseItsOnlyNodeFellSilent) {
  run_first(1, version("1"));
  world.run(version("2"));
  world.set_status("n0", NodeStatus::down);
  evaluate();
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
}

TEST_F(OnAllNodes, AnUpdateWaitsWhileAnUpdatedNodeStartsItsTaskAgain) {
  run_first(3, version("1"));
  world.run(version("2"));
  const Alloc first = of_release("2").at(0);
  report_healthy(*first);
  world.report(first->id, ClientStatus::pending);
  evaluate();
  EXPECT_EQ(of_release("1").size(), 2U);
  world.report(first->id, ClientStatus::running);
  evaluate();
  EXPECT_EQ(of_release("1").size(), 1U);
}

TEST_F(OnAllNodes, NamesTheConstraintThatNoNodeMeets) {
  world.add_nodes(2);
  model::Job job = version("1");
  job.constraints.push_back({"${meta.rack}", "none", "="});
  EXPECT_TRUE(world.run(job).failed_tg_allocs.at("web").constraint_filtered.contains("${meta.rack} = none"));
}

TEST_F(OnAllNodes, StaysOnANodeWhoseDriverIsAway) {
  run_first(1, version("1", 1, 0));
  model::Node node = *world.state.node("n0");
  for (auto& [name, driver] : node.drivers) driver.healthy = false;
  world.add(node);
  evaluate();
  EXPECT_EQ(world.live("logs").size(), 1U);
}

TEST_F(OnAllNodes, ABlockedEvaluationDoesNotReplaceWhatFailsWhileItWaits) {
  world.add_nodes(1);
  add_small_node("tiny", 100);
  world.run(version("1", 0));
  const Alloc first = on("n0");
  world.report(first->id, ClientStatus::failed);
  world.process(*world.evals(model::EvalStatus::blocked).at(0));
  EXPECT_EQ(on("n0"), nullptr);
  evaluate();
  ASSERT_NE(on("n0"), nullptr);
  EXPECT_EQ(on("n0")->previous_allocation, first->id);
}

TEST_F(OnAllNodes, AStepOfADeploymentDoesNotReplaceWhatFailsOutsideIt) {
  world.add_nodes(1);
  world.run(version("1", 0));
  world.report(on("n0")->id, ClientStatus::failed);
  world.process(world.new_eval("logs", model::EvalTrigger::deployment_watcher));
  EXPECT_EQ(on("n0"), nullptr);
  world.process(world.new_eval("logs", model::EvalTrigger::job_register));
  EXPECT_NE(on("n0"), nullptr);
}

TEST_F(OnAllNodes, ASuccessorNamesTheAllocationThatIsStillStopping) {
  run_first(1, version("1"));
  const Alloc first = on("n0");
  mark_to_move(first);
  evaluate();
  EXPECT_EQ(on("n0")->previous_allocation, first->id);
}

TEST_F(OnAllNodes, AnAllocationIsUnknownWhileItsNodeIsDisconnected) {
  model::Job job = version("1");
  job.task_groups[0].disconnect = model::DisconnectStrategy{.lost_after = 1h};
  run_first(1, job);
  world.set_status("n0", NodeStatus::disconnected);
  evaluate();
  EXPECT_EQ(on("n0")->client_status, ClientStatus::unknown);
  world.set_status("n0", NodeStatus::ready);
  get_healthy();
  EXPECT_EQ(on("n0")->alloc_states.back().value, "running") << "the next absence gets its own hour";
  EXPECT_EQ(world.allocs("logs").size(), 1U);
}

TEST_F(OnAllNodes, AnAllocationOnADeadNodeIsLostWhenTheNodeIsDrainedOrRemoved) {
  run_first(2, version("1"));
  for (const char* id : {"n0", "n1"}) world.set_status(id, NodeStatus::down);
  evaluate();
  mark_to_move(on("n0"));
  world.apply(state::DeregisterNodes{{"n1"}, {}, world.now});
  evaluate();
  for (const Alloc& alloc : world.allocs("logs")) EXPECT_EQ(alloc->client_status, ClientStatus::lost);
}

TEST_F(OnAllNodes, AGroupThatFitsNoNodeIsReportedAndWaitsForNothing) {
  world.add_nodes(2);
  model::Job job = sysbatch("1");
  job.constraints.push_back({"${attr.kernel.name}", "windows", "="});
  const model::Evaluation eval = world.run(job);
  EXPECT_EQ(eval.failed_tg_allocs.at("web").nodes_filtered, 2);
  EXPECT_EQ(eval.queued_allocations.at("web"), 0);
  EXPECT_TRUE(world.evals(model::EvalStatus::blocked).empty());
}

TEST_F(OnAllNodes, ASysbatchVersionIsPlacedOnceOnANodeHoweverItEnds) {
  world.add_nodes(4);
  world.run(sysbatch("1"));
  world.report(on("n0")->id, ClientStatus::complete);
  world.report(on("n1")->id, ClientStatus::failed);
  mark_to_move(on("n2"));
  world.set_status("n3", NodeStatus::down);
  evaluate();
  EXPECT_EQ(world.state.job("default", "logs")->status, model::JobStatus::dead) << "it does not wait for a dead node";
  world.set_status("n3", NodeStatus::ready);
  evaluate();
  EXPECT_EQ(world.allocs("logs").size(), 4U);
  world.run(sysbatch("2"));
  EXPECT_EQ(of_release("2").size(), 4U);
}

TEST_F(OnAllNodes, ASysbatchRunThatANewVersionReplacesIsMarkedToStop) {
  world.add_nodes(1);
  world.run(sysbatch("1"));
  const std::string done = on("n0")->id;
  world.report(done, ClientStatus::complete);
  evaluate();
  EXPECT_EQ(world.state.alloc(done)->desired_status, model::DesiredStatus::run);
  world.run(sysbatch("2"));
  EXPECT_EQ(world.state.alloc(done)->desired_status, model::DesiredStatus::stop);
  EXPECT_EQ(world.state.alloc(done)->client_status, ClientStatus::complete);
  EXPECT_EQ(of_release("2").size(), 1U);
}

TEST_F(OnAllNodes, ASysbatchJobThatIsPurgedAndRegisteredAgainRunsAgain) {
  world.add_nodes(1);
  world.run(sysbatch("1"));
  world.report(on("n0")->id, ClientStatus::complete);
  world.apply(state::DeregisterJob{"default", "logs", true, std::nullopt, world.now});
  world.run(sysbatch("1"));
  EXPECT_NE(on("n0"), nullptr);
}

TEST_F(OnAllNodes, APeriodicJobItselfIsNeverPlaced) {
  world.add_nodes(1);
  model::Job job = sysbatch("1");
  job.periodic = model::PeriodicConfig{};
  world.run(job);
  EXPECT_TRUE(world.allocs("logs").empty());
}

struct ChangingNodes : OnAllNodes, testing::WithParamInterface<std::uint64_t> {
  static constexpr std::int32_t max_parallel = 2;
  static constexpr std::size_t nodes = 6;
  core::Rng rng{GetParam()};
  int release = 0;

  void finish_stops() {
    for (const Alloc& alloc : world.allocs("logs"))
      if (alloc->server_terminal() && !alloc->client_terminal()) world.report(alloc->id, ClientStatus::complete);
  }

  void take_a_step() {
    const std::string node_id = "n" + std::to_string(rng.next() % nodes);
    const auto node = world.state.node(node_id);
    const std::uint64_t step = rng.next() % 10;
    if (step == 0) {
      const std::int32_t canary = rng.next() % 2 == 0 ? 0 : 40;
      world.submit(version(std::to_string(++release), max_parallel, canary));
    } else if (step == 1) {
      world.set_status(node_id, node->status == NodeStatus::ready ? NodeStatus::down : NodeStatus::ready);
    } else if (step == 2) {
      set_eligible(node_id, node->scheduling_eligibility != model::Eligibility::eligible);
    } else if (step == 3) {
      // Ignore the result, because the promotion fails if the canaries are not healthy yet.
      world.state.apply(++world.index, state::PromoteDeployment{deployment().id, {}, {}, world.now});
    } else if (step == 5) {
      finish_stops();
    } else if (on(node_id) != nullptr && node->status == NodeStatus::ready) {
      step == 4 ? mark_to_move(on(node_id)) : report_healthy(*on(node_id));
    }
  }

  /// Returns the reachable nodes whose old allocation was replaced by one that has not reported health yet.
  std::set<std::string> in_flight() const {
    std::set<std::string> out;
    for (const Alloc& alloc : of_release(std::to_string(release))) {
      const auto previous = world.state.alloc(alloc->previous_allocation);
      if (!has_verdict(alloc) && previous && previous->desired_description == scheduler::being_updated &&
          world.state.node(alloc->node_id)->status == NodeStatus::ready)
        out.insert(alloc->node_id);
    }
    return out;
  }
};

TEST_P(ChangingNodes, UpdatesKeepTheirPaceAndEndWithOneAllocationOnEachNode) {
  run_first(nodes, version("0", max_parallel));
  for (int i = 0; i < 120; ++i) {
    take_a_step();
    const std::size_t before = in_flight().size();  // a reconnecting node may increase the count
    evaluate();
    ASSERT_LE(in_flight().size(), std::max<std::size_t>(before, max_parallel));
    std::set<std::string> used;
    for (const Alloc& alloc : world.live("logs")) ASSERT_TRUE(used.insert(alloc->node_id).second);
  }
  for (std::size_t i = 0; i < nodes; ++i) {
    world.set_status("n" + std::to_string(i), NodeStatus::ready);
    set_eligible("n" + std::to_string(i), true);
  }
  finish_stops();
  get_healthy(3);
  if (deployment().requires_promotion()) promote();
  get_healthy(nodes);
  EXPECT_EQ(of_release(std::to_string(release)).size(), nodes);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
  std::set<std::uint64_t> versions;
  world.state.deployments("", [&](const auto& one) {
    EXPECT_TRUE(versions.insert(one->job_version).second);
    return true;
  });
}
INSTANTIATE_TEST_SUITE_P(Seeds, ChangingNodes, testing::Range<std::uint64_t>(1, 41));

TEST_F(OnAllNodes, AnAilingAllocationThatIsUpdatedInPlaceCountsAgainstTheLimit) {
  run_first(2, version("1"));
  model::Job job = version("2");
  world.run(job);
  ASSERT_EQ(of_release("2").size(), 1U);
  job.task_groups[0].tasks[0].kill_timeout = 7s;
  world.run(job);
  EXPECT_EQ(of_release("1").size(), 1U) << "the other is not healthy yet";
  get_healthy();
  EXPECT_EQ(of_release("2").size(), 2U);
}

TEST_F(OnAllNodes, AVersionThatLosesItsNodesBeforeItIsHealthyIsNotStable) {
  run_first(1, version("1"));
  world.run(version("2"));
  model::Node moved = *world.state.node("n0");
  moved.datacenter = "elsewhere";
  world.add(moved);
  evaluate();
  EXPECT_TRUE(world.live("logs").empty());
  EXPECT_EQ(deployment().status, DeploymentStatus::cancelled);
  EXPECT_FALSE(world.state.job("default", "logs")->stable);
}

TEST_F(OnAllNodes, AStableVersionNeedsNoSecondPromotionWhenAllTracesOfItAreCollected) {
  run_first(2, version("1"));
  world.apply(state::UpdateNodeEligibility{"n1", model::Eligibility::ineligible, {}, {}, world.now});
  world.run(version("2", 1, 50));
  const Alloc tried = of_release("2").at(0);
  report_healthy(*tried);
  promote();
  evaluate();
  ASSERT_EQ(deployment().status, DeploymentStatus::successful);
  world.report(tried->id, ClientStatus::failed);
  world.apply(state::DeleteEvals{{}, {tried->id}, {deployment().id}});
  world.apply(state::UpdateNodeEligibility{"n1", model::Eligibility::eligible, {}, {}, world.now});
  evaluate();
  EXPECT_FALSE(of_release("2").empty());
  EXPECT_FALSE(deployment().requires_promotion());
}

}  // namespace
