// Tests when the leader purges a one-off job, and that the job leaves no trace in its parent.
#include "core/server/leader/one_off_jobs.hpp"

#include <gtest/gtest.h>

#include "core/server/leader/gates/gate_lines.hpp"
#include "core/state/runs.hpp"
#include "tests/core/server/decision_table.hpp"

namespace {
using namespace tests;

struct OneOffJob : testing::Test {
  DutyBench<core::server::OneOffJobs> bench;
  World& world = bench.world;
  model::Job job = make_job("backup/exec-1", 1);

  OneOffJob() {
    world.add_nodes(1);
    job.type = "batch";
    job.submit_time = world.now.unix_ns;
    model::Job parent = job;
    parent.id = job.parent_id = "backup";
    parent.parameterized_job = model::ParameterizedJobConfig{.max_concurrent = 1};
    world.apply(state::RegisterJob{parent, {}, {}, world.now});
  }
  void report(model::ClientStatus status) { world.report(world.allocs(job.id).at(0)->id, status); }
};

TEST_F(OneOffJob, IsPurgedWhenItHasEndedOrIsLate) {
  const auto after = [&](bool is_placed, std::optional<model::ClientStatus> status, core::Duration time) {
    return [=, this] {
      const model::Evaluation eval = world.submit(job);
      if (is_placed) world.process(eval);
      if (status) report(*status);
      world.now = world.now + time;
    };
  };
  const auto submitted_by_a_user = [&] {
    model::Job own = job;
    own.parent_id.clear();
    world.submit(own);
    world.now = world.now + 1h;
  };
  using enum model::ClientStatus;
  expect_decisions<core::server::OneOffJobs>(world,
                                             {{"it is about to be placed", after(false, {}, 29s), ""},
                                              {"it was not placed", after(false, {}, 30s), "purge backup/exec-1"},
                                              {"it pulls its image", after(true, {}, 9min), ""},
                                              {"it has not started", after(true, {}, 10min), "purge backup/exec-1"},
                                              {"it has run for days", after(true, running, 100h), ""},
                                              {"it has ended", after(true, complete, 0s), "purge backup/exec-1"},
                                              {"it has failed", after(true, failed, 0s), "purge backup/exec-1"},
                                              {"only its name is that of a one-off job", submitted_by_a_user, ""}});
}

TEST_F(OneOffJob, IsNoRunOfItsParent) {
  const auto summary = world.state.row<state::JobSummaries>(state::job_key("default", "backup"));
  world.run(job);
  const std::string key = state::Jobs::key(job);
  EXPECT_EQ(world.state.row<state::JobGates>(key), nullptr);
  EXPECT_FALSE(core::server::has_slot(world.state, key, world.state.job("default", job.id).get()));
  report(model::ClientStatus::failed);
  bench.begin();
  bench.wait(1s);
  bench.commit();
  EXPECT_EQ(world.state.job("default", job.id), nullptr);
  EXPECT_EQ(state::run_history(world.state, *world.state.job("default", "backup")), nullptr);
  EXPECT_EQ(world.state.row<state::JobSummaries>(state::job_key("default", "backup")), summary);
}

}  // namespace
