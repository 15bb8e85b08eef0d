// A service keeps its count, the correct version and unique indexes in every deployment state.
#include <gtest/gtest.h>

#include "core/scheduler/progress.hpp"
#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;
using model::DeploymentStatus;
using model::NodeStatus;

struct ServiceRepair : testing::Test, WebJob {
  ServiceRepair() { world.add_nodes(4); }

  void add_node_in(const std::string& datacenter) {
    model::Node node = make_node("in-" + datacenter);
    node.datacenter = datacenter;
    world.add(node);
  }
  /// Marks an allocation unhealthy and failed, then allows it to be rescheduled, as the deployment watcher does.
  void fail_and_allow_another(const std::string& id) {
    report_health(id, false);
    crash(id);
    model::DesiredTransition again;
    again.reschedule = true;
    wish(id, again);
  }
};

TEST_F(ServiceRepair, StartsAGroupThatWasRemovedWithAllItsInstances) {
  model::Job job = service(1, "a", 0);
  job.task_groups[0].reschedule_policy = model::ReschedulePolicy{};
  world.run(job);
  const std::string failed = of_release("a").at(0)->id;
  crash(failed);
  model::Job renamed = job;
  renamed.task_groups[0].name = "other";
  world.run(renamed);
  EXPECT_EQ(world.state.alloc(failed)->desired_status, model::DesiredStatus::stop);
  world.run(job);
  ASSERT_EQ(live(), "0:a");
  EXPECT_EQ(of_release("a").at(0)->task_group, "web");
}

TEST_F(ServiceRepair, ReschedulesOldAllocationsWhileTheDeploymentIsHeld) {
  int number = 0;
  for (const auto status : {DeploymentStatus::running, DeploymentStatus::paused, DeploymentStatus::failed}) {
    deploy(service(2, "a", 2, 1));
    const std::string release = "b" + std::to_string(++number);
    world.run(service(2, release, 2, 1));
    set_deployment(status);
    for (const Alloc& alloc : of_release("a")) crash(alloc->id);
    pass_time(28s);
    EXPECT_EQ(of_release("a").size(), 0U);
    pass_time(2s);
    EXPECT_EQ(of_release("a").size(), 2U) << release;
    EXPECT_EQ(of_release(release).size(), status == DeploymentStatus::failed ? 0U : 1U);
  }
}

TEST_F(ServiceRepair, DoesNotSpreadTheVersionOfAFailedRollingUpdate) {
  deploy(service(3, "a"));
  world.run(service(3, "b"));
  report_all_healthy();
  set_deployment(DeploymentStatus::failed);
  const std::string before = live();
  drain(of_release("a").at(0), 1h);
  EXPECT_EQ(live(), before);
  crash(of_release("a").at(1)->id);
  crash(of_release("b").at(0)->id);
  pass_time(30s);
  EXPECT_EQ(live(), before) << "what was healthy in the failed deployment is rescheduled, too";
}

TEST_F(ServiceRepair, GivesNoFurtherTryToWhatAFailedDeploymentNeverGotHealthy) {
  world.run(service(1, "a"));
  const std::string id = of_release("a").at(0)->id;
  fail_and_allow_another(id);
  set_deployment(DeploymentStatus::failed);
  pass_time(1h);
  EXPECT_EQ(live(), "");
  model::DesiredTransition force;
  force.force_reschedule = true;
  wish(id, force);
  EXPECT_EQ(live(), "0:a");
}

TEST_F(ServiceRepair, ReplacesAFailedCanaryByOne) {
  deploy(service(3, "a", 1, 1));
  world.run(service(3, "b", 1, 1));
  for (int failures = 0; failures < 3; ++failures) {
    fail_and_allow_another(of_release("b").at(0)->id);
    EXPECT_EQ(live(), "0:a 1:a 2:a");
    pass_time(30s);
    EXPECT_EQ(live(), "0:a 0:b 1:a 2:a");
  }
}

TEST_F(ServiceRepair, ReplacesACanaryThatFailsAfterItWasHealthy) {
  deploy(service(2, "a", 1, 1));
  world.run(service(2, "b", 1, 1));
  report_all_healthy();
  crash(of_release("b").at(0)->id);
  pass_time(30s);
  ASSERT_EQ(live(), "0:a 0:b 1:a");
  report_all_healthy();
  promote();
  evaluate();
  evaluate();
  EXPECT_EQ(live(), "0:b 1:b");
  EXPECT_EQ(deployment().status, DeploymentStatus::running) << "two canaries were healthy, but instance 1 is not";
}

TEST_F(ServiceRepair, ReplacesLostAndDrainedCanariesByCanaries) {
  deploy(service(1, "a", 1, 1));
  world.run(service(1, "b", 1, 1));
  set_deployment(DeploymentStatus::paused);
  drain(of_release("b").at(0), 1h);
  set_node(of_release("b").at(0)->node_id, NodeStatus::down);
  ASSERT_EQ(live(), "0:a 0:b");
  EXPECT_TRUE(of_release("b")[0]->deployment_status->canary);
}

TEST_F(ServiceRepair, KeepsTheOldVersionWhenTheFailedDeploymentIsGone) {
  deploy(service(1, "a", 1, 1));
  world.run(service(1, "b", 1, 1));
  set_deployment(DeploymentStatus::failed);
  state::DeleteEvals collection;
  collection.deployment_ids = {deployment().id};
  world.apply(collection);
  drain(of_release("a").at(0), 1h);
  EXPECT_EQ(of_release("a").size(), 1U);
}

TEST_F(ServiceRepair, FillsAnEmptyInstanceWithTheOldVersionButPutsOffNewOnes) {
  deploy(service(2, "a", 1, 1));
  world.run(service(4, "b", 1, 1));
  EXPECT_EQ(deployment().task_groups.at("web").desired_total, 4);
  report_killed(of_release("a").at(1)->id);
  evaluate();
  EXPECT_EQ(live(), "0:a 0:b 1:a");
  set_deployment(DeploymentStatus::failed);
  EXPECT_EQ(live(), "0:a 1:a 2:a 3:a");
}

TEST_F(ServiceRepair, RepairsTheOldVersionWhereTheNewOneFitsNowhere) {
  deploy(service(1, "a", 1, 1));
  model::Job huge = service(1, "b", 1, 1);
  huge.task_groups[0].tasks[0].resources->memory_mb = 100'000;
  world.run(huge);
  const Alloc old = of_release("a").at(0);
  set_node(old->node_id, NodeStatus::down);
  ASSERT_EQ(live(), "0:a");
  EXPECT_NE(of_release("a")[0]->id, old->id);
}

TEST_F(ServiceRepair, PlacesAFirstVersionWhoseDeploymentFailedForLackOfRoom) {
  model::Job job = service(1, "a");
  job.datacenters = {"dc2"};
  world.run(job);
  set_deployment(DeploymentStatus::failed);
  EXPECT_NE(evaluate().blocked_eval, "");
  add_node_in("dc2");
  evaluate();
  EXPECT_EQ(live(), "0:a");
}

TEST_F(ServiceRepair, TriesAMoveWithCanariesAndRepairsInTheOldDatacenter) {
  add_node_in("dc2");
  model::Job job = service(2, "a", 1, 1);
  deploy(job);
  job.datacenters = {"dc2"};
  world.run(job);
  ASSERT_EQ(live(), "0:a 0:a 1:a");
  for (const Alloc& alloc : world.live("web"))
    if (alloc->job->version == 0) crash(alloc->id);
  pass_time(30s);
  ASSERT_EQ(live(), "0:a 0:a 1:a");
  for (const Alloc& alloc : world.live("web")) {
    EXPECT_EQ(alloc->node_id == "in-dc2", alloc->job->version == 1);
  }
}

TEST_F(ServiceRepair, MovesWhatANewConstraintExcludesFromAnIneligibleNode) {
  model::Job job = service(1, "a");
  deploy(job);
  const std::string node = of_release("a").at(0)->node_id;
  state::UpdateNodeEligibility closing;
  closing.node_id = node;
  closing.eligibility = model::Eligibility::ineligible;
  world.apply(closing);
  job.constraints.push_back({"${node.unique.id}", node, "!="});
  deploy(job);
  EXPECT_NE(of_release("a").at(0)->node_id, node);
}

TEST_F(ServiceRepair, AppliesANewDistinctConstraintOnAnIneligibleNode) {
  for (const char* const node : {"n1", "n2", "n3"}) world.set_status(node, NodeStatus::down);
  model::Job job = service(3, "a", 3);
  deploy(job);
  world.set_status("n1", NodeStatus::ready);
  state::UpdateNodeEligibility closing;
  closing.node_id = of_release("a").at(0)->node_id;
  closing.eligibility = model::Eligibility::ineligible;
  world.apply(closing);
  job.constraints.push_back({"${node.unique.id}", "2", "distinct_property"});
  deploy(job);
  EXPECT_EQ(std::ranges::count_if(of_release("a"), [](const auto& alloc) { return alloc->node_id == "n1"; }), 1);
}

TEST_F(ServiceRepair, MovesOnlyOneOfTwoThatMayNoLongerShareANode) {
  for (const char* const node : {"n1", "n2", "n3"}) world.set_status(node, NodeStatus::down);
  model::Job job = service(2, "a", 2);
  deploy(job);
  world.set_status("n1", NodeStatus::ready);
  job.constraints.push_back({"", "true", "distinct_hosts"});
  const model::DesiredUpdates updates = world.plan(world.submit(job)).plan.annotations.at("web");
  EXPECT_EQ(updates.in_place_update, 1U);
  EXPECT_EQ(updates.destructive_update, 1U);
}

TEST_F(ServiceRepair, UpdatesAffinitiesAndSpreadsInPlace) {
  model::Job job = service(2, "a");
  deploy(job);
  job.affinities.push_back({"${node.datacenter}", "dc1", "=", 50});
  job.task_groups[0].tasks[0].affinities = job.affinities;
  job.task_groups[0].spreads.push_back({"${node.datacenter}", 50, {}});
  deploy(job);
  EXPECT_EQ(world.allocs("web").size(), 2U);
}

TEST_F(ServiceRepair, HasEachIndexOnceAfterCanariesWithAnotherCount) {
  deploy(service(3, "a", 6, 3));
  deploy(service(6, "b", 6, 3));
  EXPECT_EQ(live(), "0:b 1:b 2:b 3:b 4:b 5:b");
  deploy(service(2, "c", 1, 3));
  EXPECT_EQ(live(), "0:c 1:c");
}

TEST_F(ServiceRepair, KeepsWhatRunsOverWhatFailedWhenTheCountGoesDown) {
  deploy(service(4, "a", 1, 1));
  const auto before = of_release("a");
  crash(before[0]->id);
  crash(before[1]->id);
  world.run(service(2, "a", 1, 1));
  EXPECT_EQ(live(), "0:a 2:a 3:a");
  EXPECT_FALSE(deployment().requires_promotion());
  deploy(service(2, "a", 1, 1));
  EXPECT_EQ(live(), "0:a 1:a");
  EXPECT_TRUE(world.evals(model::EvalStatus::pending).empty());
}

TEST_F(ServiceRepair, StartsAllInstancesOfAJobThatWasStoppedOrPurged) {
  model::Job job = service(1, "a");
  job.task_groups[0].reschedule_policy->unlimited = false;
  deploy(job);
  for (const bool purge : {false, true}) {
    crash(of_release("a").at(0)->id);
    world.apply(state::DeregisterJob{"default", "web", purge, std::nullopt, world.now});
    evaluate();
    deploy(job);
    EXPECT_EQ(live(), "0:a") << purge;
  }
}

TEST_F(ServiceRepair, ReschedulesAGroupThatIsNoPartOfTheDeployment) {
  model::Job job = service(1, "a");
  job.task_groups.push_back(job.task_groups[0]);
  job.task_groups[1].name = "other";
  job.task_groups[1].update->max_parallel = 0;
  world.run(job);
  for (const Alloc& alloc : world.live("web"))
    if (alloc->task_group == "other") crash(alloc->id);
  pass_time(30s);
  EXPECT_EQ(world.live("web").size(), 2U);
}

TEST_F(ServiceRepair, WaitsTheWholeDelayOfEachFailure) {
  deploy(service(2, "a"));
  const auto both = of_release("a");
  world.report(both[0]->id, model::ClientStatus::failed);
  world.now = world.now + 4s;
  crash(both[1]->id);
  pass_time(26s);
  EXPECT_EQ(live(), "0:a");
  pass_time(4s);
  EXPECT_EQ(live(), "0:a 1:a");
}

TEST_F(ServiceRepair, ArrangesAnotherFollowUpWhenOneIsGone) {
  deploy(service(1, "a"));
  crash(of_release("a").at(0)->id);
  state::DeleteEvals deletion;
  deletion.eval_ids = {world.evals(model::EvalStatus::pending).at(0)->id};
  world.apply(deletion);
  evaluate();
  pass_time(30s);
  EXPECT_EQ(live(), "0:a");
}

TEST_F(ServiceRepair, IsDeadWhenItIsStoppedDuringADelay) {
  deploy(service(1, "a"));
  crash(of_release("a").at(0)->id);
  world.apply(state::DeregisterJob{"default", "web", false, std::nullopt, world.now});
  evaluate();
  EXPECT_EQ(job_status(), model::JobStatus::dead);
}

TEST_F(ServiceRepair, CountsWhatItPlacesForOneVersionInTheSpreadOfAnother) {
  add_node_in("dc2");
  model::Job job = service(2, "a", 1, 1);
  job.spreads.push_back({"${node.unique.name}", 100, {}});
  deploy(job);
  job.datacenters = {"dc2"};
  world.run(job);
  for (const Alloc& alloc : world.live("web"))
    if (alloc->job->version == 1) fail_and_allow_another(alloc->id);
  for (const Alloc& alloc : world.live("web")) crash(alloc->id);
  world.now = world.now + 30s;
  evaluate();
  ASSERT_EQ(live(), "0:a 0:a 1:a");
  // The canary is placed first, so even the first allocation of the old version gets a spread score.
  for (const Alloc& alloc : world.live("web")) {
    if (alloc->job->version == 1) continue;
    EXPECT_TRUE(alloc->metrics->score_meta_data.at(0).scores.contains("allocation-spread"));
  }
}

TEST_F(ServiceRepair, CountsNoSurplusCanaryAsProgress) {
  deploy(service(1, "a", 1, 2));
  world.run(service(1, "b", 1, 2));
  report_all_healthy();
  promote();
  evaluate();
  ASSERT_EQ(live(), "0:b");
  std::vector<const model::Allocation*> allocs;
  for (const Alloc& alloc : world.allocs("web")) allocs.push_back(alloc.get());
  const core::scheduler::Progress progress(deployment().id, allocs);
  EXPECT_TRUE(progress.is_proven(0));
  EXPECT_FALSE(progress.is_proven(1));
}

}  // namespace
