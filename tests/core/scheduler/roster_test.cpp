// Who may be taken out of service, where waiting cannot help, and the leader's checks of a plan.
#include "core/scheduler/roster.hpp"

#include <gtest/gtest.h>

#include "core/model/serving.hpp"
#include "core/scheduler/applier.hpp"
#include "core/scheduler/plan_checks.hpp"
#include "tests/core/scheduler/web_job.hpp"

namespace {

using namespace tests;

struct GroupRoster : testing::Test, WebJob {
  using Purpose = scheduler::Roster::Purpose;
  using Kind = scheduler::Roster::Obstacle::Kind;

  GroupRoster() {
    for (const std::string id : {"a1", "a2", "b1"}) add_node(id);
  }

  void add_node(const std::string& id) {
    model::Node node = make_node(id);
    node.meta["zone"] = id.substr(0, 1);
    node.attributes[model::handover_attribute] = "true";
    world.add(node);
  }
  scheduler::Roster roster(Purpose purpose) const {
    const model::Job& job = *world.state.job("default", "web");
    return {world.state, job, job.task_groups[0], purpose, scheduler::allocs_by_group(world.state, job)["web"]};
  }
  const model::Allocation& instance(std::size_t index) const { return *of_release("a").at(index); }
  void report(std::size_t index, std::vector<model::UnhealthyCheck> checks) {
    model::Allocation alloc = instance(index);
    alloc.unhealthy_checks = std::move(checks);
    alloc.task_states["server"].restart_max_parallel = 1;
    alloc.task_states["server"].started_at = world.now;
    world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  }
  static model::Job filling_a_node(model::Job job) {
    job.task_groups[0].tasks[0].resources->memory_mb = 5000;
    return job;
  }
  static model::Job over_zones(model::Job job) {
    job.task_groups[0].spreads.push_back({"${meta.zone}", 100, {}});
    return job;
  }
};

TEST_F(GroupRoster, PacesByAllChecksButIgnoredOnes) {
  deploy(service(3, "a"));
  report(0, {});
  for (const Purpose purpose : {Purpose::update, Purpose::migration, Purpose::restart}) {
    for (const std::size_t standby : {1U, 2U})
      report(standby, {{.service = "primary", .check = "role", .ignored = true}});
    scheduler::Roster calm = roster(purpose);
    EXPECT_TRUE(calm.take(instance(0)));
    EXPECT_EQ(calm.take(instance(1)).error().kind, Kind::leaving);
    report(2, {{"web", "http"}});
    EXPECT_EQ(roster(purpose).take(instance(0)).error().alloc, &instance(2));
    EXPECT_TRUE(roster(purpose).take(instance(2)));
  }
}

TEST_F(GroupRoster, KeepsTheLastInstanceAlthoughItFlaps) {
  deploy(service(2, "a"));
  report(0, {{"web", "http"}});
  report(1, {{.service = "web", .check = "http", .flapping = true}});
  for (const Purpose purpose : {Purpose::update, Purpose::migration, Purpose::restart})
    EXPECT_EQ(roster(purpose).take_some({&instance(1), &instance(0)}), scheduler::AllocList{&instance(0)});
  world.run(service(1, "a"));
  EXPECT_EQ(live(), "0:a 1:a");
}

TEST_F(GroupRoster, FindsTheIgnoredCheckInTheReportOfAnOlderClient) {
  model::Job job = service(1, "a");
  for (const char* const name : {"${NOMAD_JOB_NAME}", "${NOMAD_JOB_NAME}-primary"}) {
    job.task_groups[0].services.emplace_back().name = name;
    job.task_groups[0].services.back().checks.emplace_back().name = "http";
  }
  job.task_groups[0].services.back().checks[0].on_update = "ignore";
  deploy(job);
  EXPECT_TRUE(model::is_ignored(instance(0), {"web-primary", "http"}));
  EXPECT_FALSE(model::is_ignored(instance(0), {"web", "http"}));
}

TEST_F(GroupRoster, TakesFromTheFullerZoneFirst) {
  deploy(over_zones(filling_a_node(service(3, "a"))));
  scheduler::AllocList all{&instance(0), &instance(1), &instance(2)};
  for (int i = 0; i < 3; ++i, std::ranges::rotate(all, all.begin() + 1))
    EXPECT_NE(roster(Purpose::update).take_some(all).at(0)->node_id, "b1");
}

TEST_F(GroupRoster, DoesNotLeaveAZoneToStartBeforeStop) {
  add_node("a3");
  deploy(over_zones(filling_a_node(service(2, "a"))));
  for (const std::size_t index : {0U, 1U}) report(index, {});
  model::Job job = over_zones(filling_a_node(service(2, "b", 2)));
  job.task_groups[0].update->start_before_stop = true;
  world.run(job);
  ASSERT_EQ(of_release("b").size(), 2U);
  for (const Alloc& next : of_release("b")) {
    EXPECT_EQ(next->node_id[0], world.state.alloc(next->previous_allocation)->node_id[0]);
    EXPECT_EQ(next->handover->overlaps(), next->node_id != "b1");
  }
}

TEST_F(GroupRoster, LetsADrainWaitOnlyForTheRoomOfOtherJobs) {
  deploy(filling_a_node(service(2, "a")));
  world.run(filling_a_node(make_job("other", 1)));
  drain(of_release("a").at(0), 1h);
  EXPECT_EQ(live(), "0:a 1:a");
  world.set_status(world.live("other").at(0)->node_id, model::NodeStatus::down);
  evaluate();
  EXPECT_EQ(live(), "1:a");
}

TEST_F(GroupRoster, RefusesAnUpdateThatADrainHasOvertaken) {
  deploy(service(3, "a"));
  const model::Plan plan = world.plan(world.submit(service(3, "b"))).plan;
  EXPECT_EQ(scheduler::evaluate_plan(world.state, plan).stops.size(), 1U);
  model::DesiredTransition mark;
  mark.migrate = true;
  wish(instance(2).id, mark);
  const model::PlanResult result = scheduler::evaluate_plan(world.state, plan);
  EXPECT_TRUE(result.stops.empty() && result.placements.empty());
  EXPECT_EQ(result.refresh_index, world.state.index());
}

TEST_F(GroupRoster, NamesWhatADamagedPlanWouldBreak) {
  deploy(service(3, "a"));
  const auto whole = scheduler::evaluate_plan(world.state, world.plan(world.submit(service(3, "b", 2))).plan);
  EXPECT_EQ(scheduler::broken_invariant(world.state, whole), "");
  const auto after = [&](const auto& damage) {
    model::PlanResult result = whole;
    damage(result.placements);
    return scheduler::broken_invariant(world.state, result);
  };
  EXPECT_TRUE(after([&](auto& all) { all.push_back(instance(0)); }).ends_with("would run again"));
  EXPECT_TRUE(after([](auto& all) { all[0].task_group = "other"; }).ends_with("another group"));
  EXPECT_TRUE(after([](auto& all) { all[0].previous_allocation = all[1].previous_allocation; }).contains("shares"));
  EXPECT_TRUE(after([&](auto& all) { all[0].preempted_allocations = {instance(2).id}; }).contains("preempts"));
}

TEST_F(GroupRoster, ReservesTheSecretsDirectoryOnTopOfMemory) {
  model::Job job = service(1, "a");
  job.task_groups[0].tasks[0].resources->secrets_mb = 100;
  deploy(job);
  EXPECT_EQ(model::used_by(instance(0).allocated_resources).memory_mb, 356);
}

TEST_F(GroupRoster, DelaysTheReplacementOfAGroupWithoutAMainTask) {
  model::Job job = service(1, "a");
  job.task_groups[0].tasks[0].lifecycle = {"prestart", true};
  world.run(job);
  world.report(instance(0).id, model::ClientStatus::complete);
  evaluate();
  EXPECT_EQ(world.allocs("web").size(), 1U);
}

}  // namespace
