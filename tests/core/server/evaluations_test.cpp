// Tests which node and allocation changes create an evaluation.
#include "core/server/leader/scheduling/evaluations.hpp"

#include <gtest/gtest.h>

#include "core/server/leader/garbage.hpp"
#include "core/server/leader/scheduling/owed_evaluations.hpp"
#include "core/server/leader/scheduling/scheduling.hpp"
#include "tests/core/server/decision_table.hpp"

namespace {
using namespace tests;
using model::ClientStatus;
using model::EvalTrigger;

struct Evaluations : testing::Test {
  DutyBench<core::server::OwedEvaluations> bench;
  World& world = bench.world;
  Evaluations() { world.add_nodes(1); }

  static model::Job job_of(const std::string& type) {
    model::Job job = make_job("job", 1);
    job.type = type;
    return job;
  }
  std::size_t of_node() {
    return core::server::evaluations_of_node(world.state, *world.state.node("n0"), EvalTrigger::node_update,
                                             bench.now(), world.rng)
        .size();
  }
  std::size_t of_report(ClientStatus status, std::optional<bool> healthy = {}) {
    model::Allocation alloc = *world.live("job").at(0);
    alloc.client_status = status;
    alloc.deployment_status = model::AllocDeploymentStatus{.healthy = healthy};
    return core::server::evaluations_of_updates(world.state, {alloc}, bench.now(), world.rng).size();
  }
  std::size_t proposed() {
    bench.wait(1s);
    return bench.proposed.size();
  }
  void run_proposed() {
    bench.wait(1s);
    bench.commit();
    for (const auto& eval : world.evals(model::EvalStatus::pending)) world.process(*eval);
  }
};

TEST_F(Evaluations, AreOwedForWhatNoneHasSeen) {
  using core::server::OwedEvaluations;
  const auto add_node = [&](const char* kernel, const char* datacenter = "dc1") {
    model::Node node = make_node("n1");
    node.attributes["kernel.name"] = kernel;
    node.datacenter = datacenter;
    world.add(node);
  };
  const auto evaluate = [&] { return world.new_eval("job", EvalTrigger::node_update); };
  const auto lose_node = [&] { world.set_status("n0", model::NodeStatus::down); };
  constexpr const char* owed = "evaluate job (node-update)";
  model::Job system = job_of("system");
  system.constraints = {{"${attr.kernel.name}", "linux", "="}};
  const auto crash = [&] {
    world.report(world.live("job").at(0)->id, ClientStatus::failed);
    world.add(make_node("n0"));
  };
  expect_decisions<OwedEvaluations>(world, {
                                               {"a service runs",
                                                [&] {
                                                  world.run(job_of("service"));
                                                  add_node("linux");
                                                },
                                                ""},
                                               {"its node is down",
                                                [&] {
                                                  world.run(job_of("service"));
                                                  lose_node();
                                                },
                                                owed},
                                               {"an evaluation is pending",
                                                [&] {
                                                  world.run(job_of("service"));
                                                  evaluate();
                                                  lose_node();
                                                },
                                                ""},
                                               {"it has run",
                                                [&] {
                                                  world.run(job_of("service"));
                                                  lose_node();
                                                  world.process(evaluate());
                                                },
                                                ""},
                                               {"a node lacks a system job",
                                                [&] {
                                                  world.run(system);
                                                  add_node("linux");
                                                },
                                                owed},
                                               {"that node does not meet a constraint",
                                                [&] {
                                                  world.run(system);
                                                  add_node("plan9");
                                                },
                                                ""},
                                               {"that node is in another datacenter",
                                                [&] {
                                                  world.run(system);
                                                  add_node("linux", "dc2");
                                                },
                                                ""},
                                               {"a system allocation has failed",
                                                [&] {
                                                  world.run(system);
                                                  crash();
                                                },
                                                ""},
                                           });
}

TEST_F(Evaluations, ASysbatchJobFollowsNodesUntilItIsDead) {
  world.run(job_of("sysbatch"));
  EXPECT_EQ(of_node(), 1U);
  world.report(world.live("job")[0]->id, ClientStatus::complete);
  EXPECT_EQ(of_node(), 0U);
}

TEST_F(Evaluations, AnAllocationThatIsStillStoppingCountsForItsNode) {
  world.run(job_of("batch"));
  world.apply(state::DeregisterJob{"default", "job", false, std::nullopt, world.now});
  world.process(world.new_eval("job", EvalTrigger::job_deregister));
  EXPECT_EQ(of_node(), 1U);
}

TEST_F(Evaluations, AFailedSystemAllocationCallsForNone) {
  world.run(job_of("system"));
  EXPECT_EQ(of_report(ClientStatus::failed, false), 0U);
  EXPECT_EQ(of_report(ClientStatus::running, true), 0U);
}

TEST_F(Evaluations, AnAllocationThatItsClientReportsAsLostCallsForOne) {
  world.run(job_of("service"));
  EXPECT_EQ(of_report(ClientStatus::lost), 1U);
}

TEST_F(Evaluations, TheHealthOfAnUpdateOutsideADeploymentCallsForOne) {
  world.config.deployments = false;
  model::Job job = job_of("system");
  job.task_groups[0].update = model::UpdateStrategy{.max_parallel = 1};
  world.run(job);
  job.task_groups[0].tasks[0].env["RELEASE"] = "2";
  world.run(job);
  EXPECT_EQ(of_report(ClientStatus::running), 0U);
  EXPECT_EQ(of_report(ClientStatus::running, true), 1U);
  EXPECT_EQ(of_report(ClientStatus::failed), 1U);
  world.report(world.live("job")[0]->id, ClientStatus::failed);
  world.process(world.new_eval("job", EvalTrigger::rolling_update));
  EXPECT_EQ(of_report(ClientStatus::failed, false), 0U) << "the second failure ends it";
}

TEST_F(Evaluations, ASystemJobReachesANodeThatGotReadyWhileItWasRegistered) {
  world.set_status("n0", model::NodeStatus::initializing);
  const state::UpdateNodeStatus ready{"n0", model::NodeStatus::ready, std::nullopt, {}, world.now};
  bench.apply(state::RegisterJob{job_of("system"), std::nullopt, std::nullopt, world.now});
  world.process(world.new_eval("job", EvalTrigger::job_register));
  bench.apply(ready);
  run_proposed();
  EXPECT_EQ(world.live("job").size(), 1U);
  bench.apply(state::UpdateNodeStatus{"n0", model::NodeStatus::ready, std::nullopt, {}, world.now + 1s});
  EXPECT_EQ(proposed(), 0U) << "the node has the job";
}

TEST_F(Evaluations, AllocationsOfACollectedNodeBecomeLostAlsoUnderTheNextLeader) {
  world.run(job_of("system"));
  world.set_status("n0", model::NodeStatus::down);
  world.process(world.new_eval("job", EvalTrigger::node_update));
  bench.apply(core::server::garbage_of(world.state, world.now, core::server::at_once));
  EXPECT_EQ(world.state.node("n0"), nullptr);
  expect_decisions<core::server::OwedEvaluations>(world, {{"a new leader", {}, "evaluate job (node-update)"}});
  run_proposed();
  EXPECT_EQ(world.allocs("job").at(0)->client_status, ClientStatus::lost);
}

// A plan and a command that ends its node are both chosen before either is applied.
struct PlanBesideANodesEnd : Evaluations, testing::WithParamInterface<std::string> {
  state::Command plan;
  state::Command end;

  PlanBesideANodesEnd() {
    const model::Evaluation eval = world.submit(job_of("service"));
    const model::Plan planned = world.plan(eval).plan;
    model::Evaluation done = eval;
    done.status = model::EvalStatus::complete;
    world.apply(state::UpdateEvals{{done}, world.now});
    plan = state::ApplyPlanResult{eval.id, planned.job, {}, planned.placements, {}, world.now};
    EXPECT_EQ(of_node(), 0U);
    const auto status = GetParam() == "down" ? model::NodeStatus::down : model::NodeStatus::disconnected;
    end = state::UpdateNodeStatus{"n0", status, std::nullopt, {}, world.now};
    if (GetParam() == "purged") end = state::DeregisterNodes{{"n0"}, {}, world.now};
  }

  void expect_one_evaluation_to_notice() {
    EXPECT_EQ(proposed(), 1U);
    run_proposed();
    const ClientStatus status = world.allocs("job").at(0)->client_status;
    EXPECT_TRUE(status == ClientStatus::lost || status == ClientStatus::unknown);
  }
};
INSTANTIATE_TEST_SUITE_P(Ends, PlanBesideANodesEnd, testing::Values("down", "disconnected", "purged"));

TEST_P(PlanBesideANodesEnd, IsEvaluatedIfThePlanComesFirst) {
  bench.apply(plan);
  EXPECT_EQ(proposed(), 0U);
  bench.apply(end);
  expect_one_evaluation_to_notice();
}

TEST_P(PlanBesideANodesEnd, IsEvaluatedIfThePlanComesSecond) {
  bench.apply(end);
  bench.apply(plan);
  expect_one_evaluation_to_notice();
}

TEST_P(PlanBesideANodesEnd, IsEvaluatedByTheNextLeader) {
  world.apply(plan);
  world.apply(end);
  bench.begin();
  expect_one_evaluation_to_notice();
}

TEST(BlockedEvaluation, LeavesNothingQueuedWhenItIsCanceledLate) {
  DutyBench<core::server::Scheduling> bench;
  World& world = bench.world;
  world.run(make_job("job", 1));
  world.process(*world.evals(model::EvalStatus::blocked).at(0));
  ASSERT_EQ(world.state.job_summary("default", "job")->summary.at("web").queued, 1);
  bench.apply(state::UpdateEvals{{*world.evals(model::EvalStatus::blocked).at(0)}, world.now});
  const model::Evaluation stop = world.new_eval("job", EvalTrigger::job_deregister);
  bench.apply(state::DeregisterJob{"default", "job", false, stop, world.now});
  world.process(stop);
  ASSERT_FALSE(bench.proposed.empty());
  bench.commit();
  EXPECT_EQ(world.state.job_summary("default", "job")->summary.at("web").queued, 0);
}

TEST(BlockedEvaluation, IsWokenWhenAnAllocationOfItsJobEndsOnAnIneligibleNode) {
  DutyBench<core::server::Scheduling> bench;
  World& world = bench.world;
  world.add_nodes(2);
  model::Job job = make_job("job", 2);
  job.type = "batch";
  job.constraints.push_back({"${node.datacenter}", "1", "distinct_property"});
  world.run(job);
  model::Allocation alloc = *world.live("job").at(0);
  world.apply(state::UpdateNodeEligibility{alloc.node_id, model::Eligibility::ineligible, {}, {}, world.now});
  const model::Evaluation blocked = *world.evals(model::EvalStatus::blocked).at(0);
  bench.apply(state::UpdateEvals{{blocked}, world.now});
  ASSERT_EQ(bench.duty.blocked(), 1U);
  alloc.client_status = ClientStatus::complete;
  bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  EXPECT_EQ(bench.duty.blocked(), 0U);
}

// In a busy cluster the two would be woken in turn for ever, and each would be planned again.
TEST(BlockedEvaluation, IsCanceledIfAWokenOneOfItsJobHasYetToRun) {
  DutyBench<core::server::Scheduling> bench;
  World& world = bench.world;
  world.add_nodes(1);
  model::Job job = make_job("job", 2);
  job.constraints.push_back({"${node.datacenter}", "1", "distinct_property"});
  world.run(job);
  const model::Evaluation woken = *world.evals(model::EvalStatus::blocked).at(0);
  bench.apply(state::UpdateEvals{{woken, world.new_eval("job", EvalTrigger::job_register)}, world.now});
  model::Allocation alloc = *world.live("job").at(0);
  alloc.client_status = ClientStatus::complete;
  bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  ASSERT_EQ(bench.duty.blocked(), 0U);

  model::Evaluation second = woken;
  second.id = "second";
  bench.apply(state::UpdateEvals{{second}, world.now});
  bench.commit();
  EXPECT_EQ(world.state.eval("second")->status, model::EvalStatus::canceled);
  EXPECT_EQ(world.state.eval(woken.id)->status, model::EvalStatus::blocked);
}

}  // namespace
