// REST on states that are written by hand, so that nothing is evaluated or decided unless the test says so.
#include "simulator/rules/rest/rest.hpp"

#include <gtest/gtest.h>

#include "simulator/rules/judging.hpp"
#include "tests/core/scheduler/world.hpp"

namespace simulator::checkers {
namespace {

using namespace tests;
using testing::IsSubstring;

struct AtRest : testing::Test {
  World world;
  Rest rest;
  core::server::Config config;
  core::Instant instant;
  bool is_idle = true;

  AtRest() {
    world.add_nodes(2);
    Judging::take();
  }
  /// Lets time pass without a write, and returns the first failure.
  std::string stand_still(core::Duration time = 3s) {
    for (const core::Instant end = instant + time; instant < end; instant = instant + 1s, world.now = world.now + 1s)
      if (const auto wrong = rest.look({world.state, config, {instant, world.now}, 1, 5, is_idle})) return *wrong;
    return "";
  }
  void write(const state::Command& command) {
    rest.committed(command, world.state);
    world.apply(command);
  }
  void run(const std::string& type) {
    model::Job job = make_job("job", 1);
    job.type = type;
    job.task_groups[0].reschedule_policy = model::ReschedulePolicy{};
    world.run(job);
  }
  void forget_to_evaluate() { world.apply(state::RegisterJob{make_job("job", 1), {}, {}, world.now}); }
  void drain_within(core::Duration deadline) {
    const model::DrainStrategy drain{.deadline = deadline, .force_deadline = world.now + deadline};
    world.apply(state::DrainNode{.node_id = world.live("job").at(0)->node_id, .drain = drain, .time = world.now});
  }
};

TEST_F(AtRest, HoldsAndJudgesEachStateOnceUntilItHasStoodMuchLonger) {
  run("service");
  EXPECT_EQ(stand_still(10s), "");
  EXPECT_EQ(Judging::take().at("REST"), 2U) << "the duties, and one job";
}

TEST_F(AtRest, NamesTheJobAndItsPlan) {
  forget_to_evaluate();
  EXPECT_PRED_FORMAT2(IsSubstring, "nothing evaluates job job, although its plan would place job.web[0] on ",
                      stand_still());
}

TEST_F(AtRest, JudgesAPurgedJob) {
  run("service");
  world.apply(state::DeregisterJob{"default", "job", true, {}, world.now});
  EXPECT_PRED_FORMAT2(IsSubstring, "its plan would stop job.web[0] on ", stand_still());
}

TEST_F(AtRest, NamesTheDutyItsKeyAndItsCommand) {
  run("service");
  drain_within(1h);
  EXPECT_PRED_FORMAT2(IsSubstring,
                      "the duty Drains for the key \"default/job\", although it would propose "
                      "UpdateDesiredTransition",
                      stand_still());
}

TEST_F(AtRest, NoticesADeadlineThatPassesWithoutAWrite) {
  run("batch");
  drain_within(10s);
  EXPECT_EQ(stand_still(11s), "");
  EXPECT_PRED_FORMAT2(IsSubstring, "the duty Drains", stand_still(20s));
}

TEST_F(AtRest, GivesTheLeaderAMinuteToNoticeAClockJump) {
  run("batch");
  drain_within(1h);
  EXPECT_EQ(stand_still(), "");
  world.now = world.now + 2h;
  EXPECT_EQ(stand_still(60s), "");
  EXPECT_PRED_FORMAT2(IsSubstring, "the duty Drains", stand_still(5s));
}

TEST_F(AtRest, WaitsForALeaderAtWork) {
  forget_to_evaluate();
  is_idle = false;
  EXPECT_EQ(stand_still(20s), "");
  is_idle = true;
  EXPECT_NE(stand_still(), "");
}

TEST_F(AtRest, JudgesJobsWhileOtherTablesChange) {
  forget_to_evaluate();
  std::string wrong;
  for (int i = 0; i < 3 && wrong.empty(); ++i) {
    world.apply(state::SetAutopilotConfig{{}, {}, world.now});
    wrong = stand_still(1s);
  }
  EXPECT_NE(wrong, "");
}

TEST_F(AtRest, LeavesJobsAloneWhileTheBrokerIsPaused) {
  forget_to_evaluate();
  world.apply(state::SetSchedulerConfig{{.pause_eval_broker = true}, {}, world.now});
  EXPECT_EQ(stand_still(), "");
  world.apply(state::SetSchedulerConfig{{}, {}, world.now});
  EXPECT_NE(stand_still(), "");
}

TEST_F(AtRest, ExcusesADeletedEvaluationUntilTheNextHasRun) {
  write(state::DeleteEvals{{world.submit(make_job("job", 1)).id}, {}});
  EXPECT_EQ(stand_still(), "");
  EXPECT_EQ(Judging::take().at("REST: an operator has deleted its evaluation"), 1U);
  model::Evaluation next = world.new_eval("job", model::EvalTrigger::job_register);
  next.status = model::EvalStatus::complete;
  next.snapshot_index = world.state.index();
  write(state::UpdateEvals{{next}, world.now});
  EXPECT_NE(stand_still(), "");
}

TEST_F(AtRest, ExcusesASystemJobsFailureButNotItsOtherWork) {
  run("system");
  const auto allocs = world.live("job");
  world.report(allocs.at(0)->id, model::ClientStatus::failed);
  EXPECT_EQ(stand_still(), "");
  EXPECT_EQ(Judging::take().at("REST: a system job's failed allocation is not rescheduled"), 1U);
  world.add(make_node("new"));
  EXPECT_NE(stand_still(), "");
}

TEST_F(AtRest, ExcusesAnInstanceThatCollectionHasEmptied) {
  run("service");
  const std::string id = world.live("job").at(0)->id;
  world.report(id, model::ClientStatus::failed);
  write(state::DeleteEvals{{}, {id}});
  EXPECT_EQ(stand_still(), "");
  EXPECT_EQ(Judging::take().at("REST: an instance's last allocation was collected"), 1U);
}

}  // namespace
}  // namespace simulator::checkers
