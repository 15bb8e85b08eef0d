// Tests when and how often failed allocations are rescheduled.
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "core/scheduler/reschedule.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using model::ClientStatus;
using model::EvalTrigger;

model::Job rescheduling(const model::ReschedulePolicy& policy) {
  auto job = make_job("web", 1);
  job.task_groups[0].reschedule_policy = policy;
  return job;
}

TEST(Reschedule, WaitsInAnEvaluationOfItsOwn) {
  World world;
  world.add_nodes(3);
  model::ReschedulePolicy policy;
  policy.unlimited = true;
  policy.delay = 30s;
  policy.delay_function = "exponential";
  policy.max_delay = 1h;
  world.run(rescheduling(policy));
  const auto first = world.live("web")[0];
  world.report(first->id, ClientStatus::failed);
  const auto eval = world.process(world.new_eval("web", EvalTrigger::alloc_failure));
  EXPECT_EQ(eval.status, model::EvalStatus::complete);
  const auto waiting = world.state.eval(world.state.alloc(first->id)->followup_eval_id);
  ASSERT_NE(waiting, nullptr);
  EXPECT_EQ(waiting->wait_until, world.now + 30s);
  EXPECT_EQ(waiting->triggered_by, EvalTrigger::alloc_failure);
  EXPECT_TRUE(world.live("web").empty());

  // An evaluation during the reschedule delay produces an empty plan.
  EXPECT_TRUE(world.plan(world.new_eval("web", EvalTrigger::node_update)).plan.empty());

  world.now = world.now + 30s;
  world.process(*waiting);
  ASSERT_EQ(world.live_names("web"), std::vector<std::string>{"web.web[0]"});
  const auto second = world.live("web")[0];
  EXPECT_EQ(second->previous_allocation, first->id);
  EXPECT_NE(second->node_id, first->node_id);  // the previous node has a rescheduling penalty
  ASSERT_TRUE(second->reschedule_tracker);
  EXPECT_EQ(second->reschedule_tracker->events.at(0).prev_alloc_id, first->id);
  EXPECT_EQ(second->reschedule_tracker->events.at(0).delay, core::Duration(30s));
  EXPECT_EQ(world.state.alloc(first->id)->desired_description, "alloc was rescheduled because it failed");
  world.report(second->id, ClientStatus::failed);
  EXPECT_EQ(scheduler::next_delay(*world.state.alloc(second->id)), core::Duration(60s));
}

TEST(Reschedule, AnUpdateInPlaceEndsTheWaitOnlyIfItSelectsOtherNodes) {
  World world;
  world.add_nodes(2);
  model::ReschedulePolicy policy;
  policy.unlimited = true;
  policy.delay = 30s;
  policy.delay_function = "constant";
  model::Job job = rescheduling(policy);
  world.run(job);
  const auto first = world.live("web")[0];
  world.report(first->id, ClientStatus::failed);
  model::Node without_driver = make_node(first->node_id);
  without_driver.drivers["raw_exec"].healthy = false;
  world.add(without_driver);
  ++job.priority;
  world.run(job);
  EXPECT_TRUE(world.live("web").empty());

  job.constraints.push_back({.l_target = "${node.unique.id}", .r_target = first->node_id, .operand = "!="});
  world.run(job);
  ASSERT_EQ(world.live("web").size(), 1U);
  EXPECT_EQ(world.live("web")[0]->previous_allocation, first->id);
}

// A task's finish time comes from the client's clock, which may be wrong.
TEST(Reschedule, WaitsAsLongOnANodeWhoseClockIsWrong) {
  for (const core::Duration wrong_by : {core::Duration(1h), core::Duration(-1h)}) {
    World world;
    world.add_nodes(3);
    model::ReschedulePolicy policy;
    policy.unlimited = true;
    policy.delay = 30s;
    policy.delay_function = "constant";
    world.run(rescheduling(policy));
    const auto first = world.live("web")[0];
    world.report(first->id, ClientStatus::failed, world.now + wrong_by);
    world.process(world.new_eval("web", EvalTrigger::alloc_failure));
    const auto waiting = world.state.eval(world.state.alloc(first->id)->followup_eval_id);
    ASSERT_NE(waiting, nullptr) << wrong_by / 1s;
    EXPECT_EQ(waiting->wait_until, world.now + 30s);
  }
}

TEST(Reschedule, CountsFromTheFirstTaskThatFailed) {
  const core::WallTime start{1'000'000'000};
  model::Allocation alloc;
  alloc.modify_time = (start + 1h).unix_ns;
  alloc.task_states["cleanup"].finished_at = start + 60s;
  alloc.task_states["server"].finished_at = start + 10s;
  EXPECT_EQ(scheduler::failure_time(alloc), start + 60s);
  alloc.task_states["server"].failed = true;
  EXPECT_EQ(scheduler::failure_time(alloc), start + 10s);
  alloc.task_states["cleanup"].failed = true;
  EXPECT_EQ(scheduler::failure_time(alloc), start + 10s);
}

TEST(Reschedule, EndsWithTheAttempts) {
  World world;
  world.add_nodes(3);
  model::ReschedulePolicy policy;
  policy.attempts = 1;
  policy.interval = 24h;
  policy.delay = 0s;
  policy.delay_function = "constant";
  world.run(rescheduling(policy));
  for (int failures = 0; failures < 2; ++failures) {
    ASSERT_EQ(world.live("web").size(), 1u);
    world.report(world.live("web")[0]->id, ClientStatus::failed);
    world.process(world.new_eval("web", EvalTrigger::alloc_failure));
  }
  EXPECT_TRUE(world.live("web").empty());
  EXPECT_EQ(world.allocs("web").size(), 2u);
}

TEST(Reschedule, DelaysAsItsFunctionSays) {
  model::ReschedulePolicy policy;
  policy.unlimited = true;
  policy.delay = 5s;
  policy.max_delay = 20s;
  model::Allocation alloc;
  alloc.id = "a";
  alloc.task_group = "web";
  alloc.client_status = ClientStatus::failed;
  const auto series = [&](const std::string& function) {
    policy.delay_function = function;
    alloc.job = std::make_shared<model::Job>(rescheduling(policy));
    alloc.reschedule_tracker.reset();
    std::vector<std::int64_t> seconds;
    for (int i = 0; i < 6; ++i) {
      const core::WallTime at{std::int64_t{i} * 1'000'000'000};  // each replacement fails immediately
      alloc.task_states["server"].finished_at = at;
      seconds.push_back(scheduler::next_delay(alloc) / 1s);
      alloc.reschedule_tracker = scheduler::next_tracker(alloc, at);
    }
    return seconds;
  };
  EXPECT_EQ(series("constant"), (std::vector<std::int64_t>{5, 5, 5, 5, 5, 5}));
  EXPECT_EQ(series("exponential"), (std::vector<std::int64_t>{5, 10, 20, 20, 20, 20}));
  EXPECT_EQ(series("fibonacci"), (std::vector<std::int64_t>{5, 5, 10, 15, 20, 20}));
  EXPECT_EQ(alloc.reschedule_tracker->events.size(), scheduler::past_events_kept + 1);
  model::Allocation of_faster_version = alloc;
  for (auto& event : of_faster_version.reschedule_tracker->events) event.delay = 1s;
  EXPECT_EQ(scheduler::next_delay(of_faster_version), core::Duration(5s));
  // The allocation ran longer than the maximum delay, so the delay resets.
  alloc.task_states["server"].finished_at = core::WallTime{1000'000'000'000};
  EXPECT_EQ(scheduler::next_delay(alloc), core::Duration(5s));
}

}  // namespace
