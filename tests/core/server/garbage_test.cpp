// Tests for garbage collection.
#include "core/server/leader/garbage.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "core/server/requests/event_log.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using core::server::at_once;
using core::server::garbage_of;
using model::ClientStatus;

struct Garbage : testing::Test {
  World world;
  Garbage() { world.add_nodes(2); }

  void apply(const state::DeleteEvals& garbage) { world.apply(garbage); }
  state::DeleteEvals all() const { return garbage_of(world.state, world.now, at_once); }
  static model::Job job_of(const std::string& type, std::int32_t count) {
    model::Job job = make_job("job", count);
    job.type = type;
    return job;
  }
  void evaluate() { world.process(world.new_eval("job", model::EvalTrigger::node_update)); }
  void stop(const std::string& job) {
    world.apply(state::DeregisterJob{"default", job, false, std::nullopt, world.now});
    world.process(world.new_eval(job, model::EvalTrigger::job_deregister));
  }
};

TEST_F(Garbage, KeepsWhatRuns) {
  world.run(make_job("web", 3));
  for (const auto& alloc : world.live("web")) world.report(alloc->id, ClientStatus::running);
  const state::DeleteEvals found = all();
  EXPECT_TRUE(found.alloc_ids.empty());
  EXPECT_TRUE(found.jobs.empty());
  EXPECT_TRUE(found.node_ids.empty());
}

TEST_F(Garbage, WaitsForTheClientsOfAStoppedJob) {
  world.run(make_job("web", 2));
  const auto allocs = world.live("web");
  for (const auto& alloc : allocs) world.report(alloc->id, ClientStatus::running);
  stop("web");
  EXPECT_TRUE(all().alloc_ids.empty()) << "they run still";
  EXPECT_TRUE(all().jobs.empty());
  for (const auto& alloc : allocs) world.report(alloc->id, ClientStatus::complete);
  EXPECT_EQ(all().alloc_ids.size(), 2U);
  ASSERT_EQ(all().jobs.size(), 1U);
  apply(all());
  EXPECT_EQ(world.state.job("default", "web"), nullptr);
  EXPECT_TRUE(world.allocs("web").empty());
  EXPECT_EQ(core::server::size_of(all()), 0U);
}

TEST_F(Garbage, KeepsTheLastCrashOfAGroupForThreeDays) {
  world.run(make_job("web", 4));
  const auto allocs = world.live("web");
  world.run(make_job("web", 0));
  const auto end = [&](std::size_t which, bool has_failed, const std::vector<std::string>& events) {
    world.now = world.now + 1min;
    model::Allocation alloc = *world.state.alloc(allocs[which]->id);
    alloc.client_status = has_failed ? ClientStatus::failed : ClientStatus::complete;
    model::TaskState& task = alloc.task_states["server"];
    task = {.state = model::TaskRunState::dead, .failed = has_failed, .restarts = 1, .finished_at = world.now};
    if (!events.empty()) task.started_at = world.now;
    for (const std::string& type : events)
      task.events.push_back({.type = type, .time = world.now.unix_ns, .exit_code = 2});
    world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  };
  const auto is_kept = [&](std::size_t which, core::Duration later) {
    return std::ranges::count(garbage_of(world.state, world.now + later, {}).alloc_ids, allocs[which]->id) == 0;
  };
  end(1, true, {"Started", "Terminated"});
  EXPECT_TRUE(is_kept(1, 71h));
  EXPECT_FALSE(is_kept(1, 73h));
  EXPECT_EQ(all().alloc_ids.size(), 1U) << "`system gc` keeps nothing";
  end(2, true, {});
  end(3, false, {"Started", "Restart Signaled", "Terminated", "Started", "Killing", "Terminated"});
  EXPECT_TRUE(is_kept(1, 2h));
  EXPECT_FALSE(is_kept(2, 2h)) << "it has never started, so it has no logs";
  EXPECT_FALSE(is_kept(3, 2h)) << "it was told to exit";
  end(0, false, {"Started", "Terminated", "Restarting", "Started", "Killing", "Terminated"});
  EXPECT_TRUE(is_kept(0, 2h)) << "it crashed, and was restarted";
  EXPECT_FALSE(is_kept(1, 2h));
}

TEST_F(Garbage, IsAsOldAsTheSettingsSay) {
  world.run(make_job("web", 1));
  world.report(world.live("web")[0]->id, ClientStatus::running);
  const std::string id = world.live("web")[0]->id;
  stop("web");
  world.report(id, ClientStatus::complete);
  const core::server::GarbageConfig config;
  EXPECT_EQ(core::server::size_of(garbage_of(world.state, world.now + 30min, config)), 0U);
  const state::DeleteEvals after_an_hour = garbage_of(world.state, world.now + 2h, config);
  EXPECT_EQ(after_an_hour.alloc_ids, std::vector{id});
  EXPECT_TRUE(after_an_hour.jobs.empty());
  EXPECT_EQ(garbage_of(world.state, world.now + 5h, config).jobs.size(), 1U);
}

// If a completed allocation were collected without its batch job, the job would run again.
TEST_F(Garbage, KeepsWhatABatchJobHasDone) {
  model::Job job = make_job("sums", 1);
  job.type = "batch";
  world.run(job);
  world.report(world.live("sums")[0]->id, ClientStatus::complete);
  const state::DeleteEvals garbage = all();
  // The job is dead, so it is collected entirely.
  EXPECT_EQ(garbage.jobs.size(), 1U);
  EXPECT_EQ(garbage.alloc_ids.size(), 1U);
}

TEST_F(Garbage, TakesNodesThatAreDownAndEmpty) {
  world.run(make_job("web", 4));
  world.set_status("n0", model::NodeStatus::down);
  EXPECT_TRUE(all().node_ids.empty()) << "what it ran is not replaced yet";
  world.process(world.new_eval("web", model::EvalTrigger::node_update));
  EXPECT_EQ(all().node_ids, std::vector<std::string>{"n0"});
}

TEST_F(Garbage, KeepsWhatABatchJobHasDoneAfterAnUpdateInPlace) {
  model::Job job = job_of("batch", 2);
  world.run(job);
  job.priority = 60;
  world.run(job);
  world.report(world.live("job")[0]->id, ClientStatus::complete);
  apply(all());
  evaluate();
  EXPECT_EQ(world.live("job").size(), 1U);
}

TEST_F(Garbage, TakesAFailedBatchAllocationOfAnOlderVersion) {
  model::Job job = job_of("batch", 1);
  job.task_groups[0].reschedule_policy =
      model::ReschedulePolicy{.attempts = 1, .interval = 24h, .delay = 1h, .delay_function = "constant"};
  world.run(job);
  const std::string failed = world.live("job")[0]->id;
  world.report(failed, ClientStatus::failed);
  evaluate();
  EXPECT_TRUE(all().alloc_ids.empty()) << "it waits to be rescheduled";
  job.priority = 60;
  world.run(job);
  EXPECT_EQ(all().alloc_ids, std::vector{failed});
}

TEST_F(Garbage, KeepsWhatASysbatchJobHasDoneUntilItsNextVersion) {
  model::Job job = job_of("sysbatch", 1);
  world.run(job);
  const std::string done = world.live("job")[0]->id;
  world.report(done, ClientStatus::complete);
  EXPECT_TRUE(all().alloc_ids.empty());
  job.priority = 60;
  world.run(job);
  EXPECT_EQ(all().alloc_ids, std::vector{done});
}

TEST_F(Garbage, SparesAJobThatWasEvaluatedAfterTheListWasMade) {
  world.run(job_of("batch", 1));
  world.report(world.live("job")[0]->id, ClientStatus::complete);
  const state::DeleteEvals garbage = all();
  const model::Evaluation eval = world.new_eval("job", model::EvalTrigger::job_register);
  apply(garbage);
  world.process(eval);
  EXPECT_TRUE(world.live("job").empty());
}

TEST_F(Garbage, SparesALostAllocationThatItsClientReportsAsRunningMeanwhile) {
  world.run(job_of("service", 1));
  const auto alloc = world.live("job")[0];
  world.set_status(alloc->node_id, model::NodeStatus::down);
  evaluate();
  const state::DeleteEvals garbage = all();
  ASSERT_EQ(garbage.alloc_ids, std::vector{alloc->id});
  world.report(alloc->id, ClientStatus::running);
  apply(garbage);
  EXPECT_NE(world.state.alloc(alloc->id), nullptr);
}

TEST_F(Garbage, TakesAnAllocationWhoseEvaluationWasDeleted) {
  const model::Evaluation eval = world.run(job_of("system", 1));
  apply(state::DeleteEvals{{eval.id}, {}});
  const std::string id = world.live("job")[0]->id;
  world.report(id, ClientStatus::failed);
  EXPECT_EQ(all().alloc_ids, std::vector{id});
}

TEST_F(Garbage, KeepsAFailedDeploymentWhileItsVersionIsCurrent) {
  model::Job job = job_of("system", 1);
  job.task_groups[0].update = model::UpdateStrategy{.max_parallel = 1};
  world.run(job);
  for (const auto& alloc : world.live("job")) world.report(alloc->id, ClientStatus::failed);
  EXPECT_TRUE(all().alloc_ids.empty()) << "their deployment goes on";
  const std::string id = world.state.latest_deployment("default", "job")->id;
  world.apply(state::UpdateDeployment{
      id, {}, {}, model::DeploymentChange{id, model::DeploymentStatus::failed, ""}, nullptr, {}, world.now});
  EXPECT_TRUE(all().deployment_ids.empty());
  stop("job");
  EXPECT_EQ(all().deployment_ids, std::vector{id});
}

TEST_F(Garbage, IsToldOnTheEventStream) {
  world.run(job_of("batch", 1));
  world.report(world.live("job")[0]->id, ClientStatus::complete);
  world.set_status("n1", model::NodeStatus::down);
  const state::Command command = all();
  core::server::EventLog log;
  log.before(command, world.state);
  const state::Applied result = world.state.apply(++world.index, command);
  log.applied(world.index, command, result, world.state);
  ASSERT_EQ(log.changes().size(), 1U);
  const core::server::Changes& changes = log.changes().front();
  EXPECT_EQ(changes.type, "JobBatchDeregistered");
  ASSERT_EQ(changes.rows.size(), 2U);
  EXPECT_TRUE(changes.rows[0].deleted);
  EXPECT_EQ(changes.rows[1].type, "NodeDeregistration");
}

}  // namespace
