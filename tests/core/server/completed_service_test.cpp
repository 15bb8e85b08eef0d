// A long-running allocation is treated as failed if it completes because its poststart leader task exits.
#include <gtest/gtest.h>

#include "core/server/leader/garbage.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "tests/core/scheduler/web_job.hpp"

namespace tests::completed_service {
namespace {

struct CompletedService : testing::Test, WebJob {
  void start(const std::string& type) {
    model::Job job = service(1, "a");
    job.type = type;
    model::Task leader = job.task_groups[0].tasks[0];
    leader.name = "after";
    leader.leader = true;
    leader.lifecycle = model::TaskLifecycle{"poststart"};
    job.task_groups[0].tasks.push_back(leader);
    job.task_groups[0].update.reset();
    world.add_nodes(1);
    world.run(job);
  }
  /// Reports the allocation as complete and runs the resulting evaluations.
  void complete(bool leader_is_killed) {
    model::Allocation alloc = *world.live("web").at(0);
    alloc.client_status = model::ClientStatus::complete;
    for (const std::string name : {"server", "after"}) {
      model::TaskState& task = alloc.task_states[name];
      task.state = model::TaskRunState::dead;
      task.started_at = task.finished_at = world.now;
      if (name == "server" || leader_is_killed) task.events.emplace_back().type = "Killing";
    }
    const auto evals = core::server::evaluations_of_updates(world.state, {alloc}, {{}, world.now}, world.rng);
    world.apply(state::UpdateAllocsFromClient{{alloc}, evals, world.now});
    pass_time(0s);
  }
};

TEST_F(CompletedService, IsReplacedAfterTheRescheduleDelay) {
  start("service");
  complete(false);
  pass_time(28s);
  EXPECT_EQ(live(), "");
  EXPECT_TRUE(core::server::garbage_of(world.state, world.now + 1000h, {}).alloc_ids.empty());
  pass_time(2s);
  ASSERT_EQ(live(), "0:a");
  EXPECT_TRUE(world.live("web")[0]->reschedule_tracker);
}

TEST_F(CompletedService, IsReplacedAtOnceIfItsClientHasStoppedIt) {
  start("service");
  complete(true);
  EXPECT_EQ(live(), "0:a");
}

TEST_F(CompletedService, OfASystemJobWaitsForTheNextEvaluation) {
  start("system");
  complete(false);
  EXPECT_EQ(live(), "");
  evaluate();
  EXPECT_EQ(live(), "0:a");
}

}  // namespace
}  // namespace tests::completed_service
