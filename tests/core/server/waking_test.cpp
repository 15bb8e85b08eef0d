// Tests which writes, besides free capacity, make the leader look at a job again.
#include <gtest/gtest.h>

#include "core/server/leader/scheduling/owed_evaluations.hpp"
#include "core/server/leader/scheduling/scheduling.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace {
using namespace tests;

// The job has one of its two allocations, and waits for a node in another datacenter.
struct Waking : testing::Test {
  DutyBench<core::server::Scheduling> bench;
  World& world = bench.world;
  model::Job job = make_job("job", 2);

  Waking() {
    world.add_nodes(2);
    job.constraints.push_back({"${node.datacenter}", "1", "distinct_property"});
  }
  void block() {
    model::Evaluation blocked = *world.state.eval(world.run(job).blocked_eval);
    blocked.snapshot_index = world.state.index();
    bench.apply(state::UpdateEvals{{blocked}, world.now});
    ASSERT_EQ(bench.duty.blocked(), 1U);
  }
  void report_running() {
    model::Allocation alloc = *world.live("job").at(0);
    alloc.client_status = model::ClientStatus::running;
    bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  }
  bool is_woken() const { return bench.duty.blocked() == 0 && bench.duty.broker().ready == 1; }
};

TEST_F(Waking, ANodeThatClosesWakesABlockedJob) {
  block();
  bench.apply(state::UpdateNodeEligibility{"n1", model::Eligibility::ineligible, {}, {}, world.now});
  EXPECT_TRUE(is_woken());
}

TEST_F(Waking, ASysbatchJobStopsWaitingForRoomOnAnIneligibleNode) {
  world.set_status("n1", model::NodeStatus::down);
  job = make_job("job", 1);
  job.type = "sysbatch";
  job.task_groups[0].tasks[0].resources->memory_mb = 100'000;
  block();
  bench.apply(state::UpdateNodeEligibility{"n0", model::Eligibility::ineligible, {}, {}, world.now});
  ASSERT_TRUE(is_woken());
  world.process(*world.evals(model::EvalStatus::blocked).at(0));
  EXPECT_EQ(world.state.job("default", "job")->status, model::JobStatus::dead);
}

TEST_F(Waking, APurgedNodeWakesABlockedJob) {
  block();
  bench.apply(state::DeregisterNodes{{"n1"}, {}, world.now});
  EXPECT_TRUE(is_woken());
}

TEST_F(Waking, PreemptionWakesABlockedService) {
  block();
  bench.apply(state::SetSchedulerConfig{{.preemption_config = {.service_scheduler_enabled = true}}, {}, world.now});
  EXPECT_TRUE(is_woken());
}

TEST_F(Waking, ItsOwnAllocationsWakeABlockedServiceOnlyIfItHasSeveralVersions) {
  block();
  report_running();
  EXPECT_FALSE(is_woken());
  job.meta["build"] = "2";
  block();
  report_running();
  EXPECT_TRUE(is_woken());
}

TEST(OwedEvaluation, GivesUpASysbatchAllocationAtTheEndOfLostAfter) {
  DutyBench<core::server::OwedEvaluations> bench;
  World& world = bench.world;
  world.add_nodes(1);
  model::Job job = make_job("job", 1);
  job.type = "sysbatch";
  job.task_groups[0].disconnect.emplace().lost_after = 20s;
  world.run(job);
  world.report(world.live("job").at(0)->id, model::ClientStatus::running);
  world.set_status("n0", model::NodeStatus::disconnected);
  world.process(world.new_eval("job", model::EvalTrigger::node_update));
  bench.begin();
  bench.wait(19s);
  EXPECT_TRUE(bench.proposed.empty());
  bench.wait(1s);
  bench.commit();
  for (const auto& eval : world.evals(model::EvalStatus::pending)) world.process(*eval);
  EXPECT_EQ(world.allocs("job").at(0)->client_status, model::ClientStatus::lost);
}

}  // namespace
