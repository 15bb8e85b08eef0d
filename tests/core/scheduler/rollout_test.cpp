// Tests job updates: max_parallel, canaries, and the state after a failed deployment.
#include <algorithm>

#include <gtest/gtest.h>

#include "core/scheduler/reconcile.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using model::ClientStatus;
using model::DeploymentStatus;
using model::EvalTrigger;

struct Rollout : testing::Test {
  World world;

  Rollout() {
    world.config.deployments = true;
    world.add_nodes(4);
  }

  static model::Job job(std::int32_t count, std::int32_t at_a_time, std::int32_t canaries, const std::string& release) {
    model::Job out = make_job("web", count);
    out.task_groups[0].update = model::UpdateStrategy{.max_parallel = at_a_time, .canary = canaries};
    out.task_groups[0].tasks[0].env["RELEASE"] = release;
    return out;
  }
  std::vector<std::string> of_release(const std::string& release) const {
    std::vector<std::string> out;
    for (const auto& alloc : world.live("web"))
      if (alloc->job->task_groups[0].tasks[0].env.at("RELEASE") == release) out.push_back(alloc->id);
    return out;
  }
  /// Reports an allocation's health like a client.
  void report_health(const std::string& id, bool healthy) {
    model::Allocation alloc = *world.state.alloc(id);
    alloc.client_status = ClientStatus::running;
    alloc.task_states["server"].state = model::TaskRunState::running;
    alloc.deployment_status = model::AllocDeploymentStatus{.healthy = healthy, .timestamp = world.now};
    world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  }
  void all_are_healthy() {
    for (const auto& alloc : world.live("web"))
      if (!alloc->deployment_status || !alloc->deployment_status->healthy) report_health(alloc->id, true);
  }
  void evaluate() { world.process(world.new_eval("web", EvalTrigger::deployment_watcher)); }
  model::Deployment deployment() const { return *world.state.latest_deployment("default", "web"); }
  /// Runs the first version until its deployment completes.
  void run_first(std::int32_t count, std::int32_t at_a_time, std::int32_t canaries) {
    world.run(job(count, at_a_time, canaries, "1"));
    all_are_healthy();
    evaluate();
    ASSERT_EQ(deployment().status, DeploymentStatus::successful);
    ASSERT_EQ(of_release("1").size(), static_cast<std::size_t>(count));
  }
};

TEST_F(Rollout, ReplacesAsManyAtATimeAsTheJobAllows) {
  run_first(5, 2, 0);
  world.run(job(5, 2, 0, "2"));
  EXPECT_EQ(of_release("2").size(), 2U);
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  evaluate();
  EXPECT_EQ(of_release("2").size(), 2U) << "none of them is known to be healthy";
  report_health(of_release("2")[0], true);
  evaluate();
  EXPECT_EQ(of_release("2").size(), 3U);
  for (int i = 0; i < 3; ++i) {
    all_are_healthy();
    evaluate();
  }
  EXPECT_EQ(of_release("2").size(), 5U);
  EXPECT_TRUE(of_release("1").empty());
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

TEST_F(Rollout, GoesNoFurtherThanWhatIsUnhealthy) {
  run_first(4, 1, 0);
  world.run(job(4, 1, 0, "2"));
  report_health(of_release("2").at(0), false);
  evaluate();
  EXPECT_EQ(of_release("2").size(), 1U);
  EXPECT_EQ(of_release("1").size(), 3U);
}

TEST_F(Rollout, SucceedsAndReschedulesWhenOneFailsAfterItWasHealthy) {
  model::Job web = job(2, 1, 0, "1");
  web.task_groups[0].reschedule_policy.emplace();
  web.task_groups[0].reschedule_policy->unlimited = true;
  web.task_groups[0].reschedule_policy->delay = std::chrono::seconds(30);
  world.run(web);
  const auto placed = of_release("1");
  report_health(placed.at(0), true);
  world.report(placed.at(0), ClientStatus::failed);
  world.process(world.new_eval("web", EvalTrigger::alloc_failure));
  ASSERT_NE(world.state.alloc(placed[0])->followup_eval_id, "") << "repair does not wait for the deployment";
  report_health(placed.at(1), true);
  evaluate();
  ASSERT_EQ(deployment().status, DeploymentStatus::successful);
  const auto follow_up = world.state.eval(world.state.alloc(placed[0])->followup_eval_id);
  ASSERT_NE(follow_up, nullptr);
  world.now = follow_up->wait_until;
  world.process(*follow_up);
  EXPECT_EQ(of_release("1").size(), 2U);
}

TEST_F(Rollout, TriesCanariesBesideTheOldOnesUntilTheyArePromoted) {
  run_first(3, 1, 1);
  world.run(job(3, 1, 1, "2"));
  EXPECT_EQ(of_release("1").size(), 3U);
  ASSERT_EQ(of_release("2").size(), 1U);
  const auto canary = world.state.alloc(of_release("2")[0]);
  ASSERT_TRUE(canary->deployment_status);
  EXPECT_TRUE(canary->deployment_status->canary);
  const state::PromoteDeployment promote{deployment().id, {}, {}, world.now};
  EXPECT_NE(world.state.apply(++world.index, promote).error, "") << "it is not known to be healthy";
  all_are_healthy();
  evaluate();
  EXPECT_EQ(of_release("2").size(), 1U) << "nobody has promoted it";
  world.apply(promote);
  evaluate();
  EXPECT_EQ(world.live("web").size(), 3U);
  for (int i = 0; i < 4; ++i) {
    all_are_healthy();
    evaluate();
  }
  EXPECT_EQ(of_release("2").size(), 3U);
  EXPECT_TRUE(of_release("1").empty());
  EXPECT_EQ(world.live_names("web"), (std::vector<std::string>{"web.web[0]", "web.web[1]", "web.web[2]"}));
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

TEST_F(Rollout, StopsTheCanariesOfAVersionThatIsGivenUp) {
  run_first(3, 1, 2);
  world.run(job(3, 1, 2, "2"));
  EXPECT_EQ(of_release("2").size(), 2U);
  world.run(job(3, 1, 2, "3"));
  EXPECT_TRUE(of_release("2").empty());
  EXPECT_EQ(of_release("3").size(), 2U);
  EXPECT_EQ(of_release("1").size(), 3U);
}

// An abandoned canary has the same name as an old allocation, but must not count as a replacement for the old
// allocation.
TEST_F(Rollout, ForgetsTheCanariesOfAVersionThatWasGivenUp) {
  run_first(2, 1, 1);
  world.run(job(2, 1, 1, "2"));
  ASSERT_EQ(of_release("2").size(), 1U);
  world.report(of_release("2")[0], ClientStatus::failed);
  world.run(job(2, 1, 1, "1"));
  all_are_healthy();
  evaluate();
  ASSERT_EQ(deployment().status, DeploymentStatus::successful);
  const std::string last = deployment().id;
  for (const auto& alloc : world.live("web")) world.set_status(alloc->node_id, model::NodeStatus::down);
  world.process(world.new_eval("web", EvalTrigger::node_update));
  EXPECT_EQ(of_release("1").size(), 2U);
  EXPECT_EQ(deployment().id, last) << "nothing new is tried";
}

// An allocation lost before promotion is replaced with its old version, because the new version is unproven.
TEST_F(Rollout, ReplacesWhatIsLostByTheVersionThatItHad) {
  run_first(3, 1, 1);
  world.run(job(3, 1, 1, "2"));
  const auto lost = world.state.alloc(of_release("1")[0]);
  world.set_status(lost->node_id, model::NodeStatus::down);
  world.process(world.new_eval("web", EvalTrigger::node_update));
  EXPECT_EQ(of_release("1").size(), 3U);
  EXPECT_EQ(of_release("2").size(), 1U);
}

TEST_F(Rollout, WaitsWhileItIsPaused) {
  run_first(3, 1, 0);
  world.run(job(3, 1, 0, "2"));
  all_are_healthy();
  state::UpdateDeployment pause{.deployment_id = deployment().id, .time = world.now};
  pause.change = model::DeploymentChange{deployment().id, DeploymentStatus::paused, "paused"};
  world.apply(pause);
  evaluate();
  EXPECT_EQ(of_release("2").size(), 1U);
  pause.change->status = DeploymentStatus::running;
  world.apply(pause);
  evaluate();
  EXPECT_EQ(of_release("2").size(), 2U);
}

// If any server does not support deployments, all allocations are updated at once.
TEST_F(Rollout, ComesAtOnceWhereOneServerKnowsNoDeployments) {
  world.config.deployments = false;
  world.run(job(4, 1, 0, "1"));
  world.run(job(4, 1, 0, "2"));
  EXPECT_EQ(of_release("2").size(), 4U);
  EXPECT_EQ(world.state.latest_deployment("default", "web"), nullptr);
}

// Two of the five allocations may be unavailable. One is already unhealthy, so only one healthy allocation is stopped.
TEST_F(Rollout, ReplacesThoseFirstThatAreNotHealthy) {
  run_first(5, 2, 0);
  report_health(of_release("1").back(), false);
  const std::string unhealthy = of_release("1").back();
  world.run(job(5, 2, 0, "2"));
  EXPECT_EQ(of_release("1").size(), 3U);
  EXPECT_TRUE(world.state.alloc(unhealthy)->server_terminal());
}

TEST_F(Rollout, LeavesTheHealthyOnesWhileTooManyAreNot) {
  run_first(5, 1, 0);
  for (const std::size_t one : {1U, 3U}) report_health(of_release("1")[one], false);
  world.run(job(5, 1, 0, "2"));
  for (int i = 0; i < 2; ++i) {
    const auto healthy = std::ranges::count_if(world.live("web"), [](const auto& alloc) {
      return alloc->deployment_status && alloc->deployment_status->healthy.value_or(false);
    });
    EXPECT_EQ(healthy, 3 + i);
    report_health(of_release("2").back(), true);
    evaluate();
  }
  EXPECT_EQ(of_release("2").size(), 3U);
}

model::Job system_job_of(const std::string& release, std::int32_t at_a_time, std::int32_t canaries) {
  model::Job out = Rollout::job(0, at_a_time, canaries, release);
  out.type = "system";
  out.task_groups[0].count.reset();
  return out;
}

TEST_F(Rollout, ChangesSystemJobsNodeByNode) {
  const auto system = [](const std::string& release) { return system_job_of(release, 1, 0); };
  world.run(system("1"));
  EXPECT_EQ(of_release("1").size(), 4U);
  all_are_healthy();
  evaluate();
  world.run(system("2"));
  EXPECT_EQ(of_release("2").size(), 1U);
  for (int i = 0; i < 4; ++i) {
    all_are_healthy();
    evaluate();
  }
  EXPECT_EQ(of_release("2").size(), 4U);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

// A system job has one allocation per node, so a percentage of the nodes gets the new version first.
TEST_F(Rollout, TriesASystemJobOnAShareOfTheNodes) {
  world.run(system_job_of("1", 3, 40));
  EXPECT_EQ(of_release("1").size(), 4U) << "the first version has nothing to be tried beside";
  all_are_healthy();
  evaluate();
  world.run(system_job_of("2", 3, 40));
  EXPECT_EQ(of_release("2").size(), 2U) << "40 % of 4 nodes, rounded up";
  EXPECT_EQ(deployment().task_groups.at("web").desired_canaries, 2);
  EXPECT_EQ(deployment().status_description, model::deployment_text::needs_promotion);
  world.report(of_release("2")[0], ClientStatus::failed);
  evaluate();
  ASSERT_EQ(of_release("2").size(), 2U);
  EXPECT_TRUE(std::ranges::all_of(of_release("2"), [&](const std::string& id) {
    return world.state.alloc(id)->deployment_status->canary;
  })) << "what takes a canary's place is one, too";
  all_are_healthy();
  evaluate();
  EXPECT_EQ(of_release("2").size(), 2U) << "nobody has promoted them";
  world.apply(state::PromoteDeployment{deployment().id, {}, {}, world.now});
  evaluate();
  EXPECT_EQ(of_release("2").size(), 4U);
  all_are_healthy();
  evaluate();
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

TEST_F(Rollout, EndsThoughAnInstanceThatItNeverCountedFindsNoRoom) {
  model::Job web = job(2, 1, 0, "1");
  web.task_groups[0].reschedule_policy.emplace();
  web.task_groups[0].reschedule_policy->attempts = 0;
  web.task_groups[0].reschedule_policy->unlimited = false;
  world.run(web);
  all_are_healthy();
  evaluate();
  const std::string failed = of_release("1").at(0);
  world.report(failed, ClientStatus::failed);
  web.priority = 20;
  world.run(web);
  ASSERT_EQ(deployment().task_groups.at("web").desired_total, 1);
  all_are_healthy();
  world.apply(state::DeleteEvals{{}, {failed}});
  for (const char* node : {"n0", "n1", "n2", "n3"})
    world.apply(state::UpdateNodeEligibility{node, model::Eligibility::ineligible, {}, {}, world.now});
  evaluate();
  ASSERT_EQ(world.evals(model::EvalStatus::blocked).size(), 1U);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

}  // namespace
