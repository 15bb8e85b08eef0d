// Tests the launch times and child jobs of periodic jobs.
#include "core/server/leader/launches.hpp"

#include <gtest/gtest.h>

#include "tests/core/server/decision_table.hpp"

namespace {
using namespace tests;

model::Job every_hour() {
  model::Job job = make_job("report", 1);
  job.type = "batch";
  job.periodic = model::PeriodicConfig{.enabled = true, .specs = {"0 * * * *", "30 6 * * *"}, .time_zone = "UTC"};
  return job;
}

constexpr core::WallTime midnight{1'800'000'000'000'000'000 - 28'800'000'000'000};  // 2027-01-15T00:00:00Z

TEST(Launches, TakeTheNextTimeOfAnyExpression) {
  ASSERT_TRUE(core::server::next_launch(every_hour(), midnight));
  EXPECT_EQ(*core::server::next_launch(every_hour(), midnight) - midnight, 1h);
  EXPECT_EQ(*core::server::next_launch(every_hour(), midnight + 6h) - midnight, 6h + 30min);
  model::Job stopped = every_hour();
  stopped.stop = true;
  EXPECT_FALSE(core::server::next_launch(stopped, midnight));
  model::Job off = every_hour();
  off.periodic->enabled = false;
  EXPECT_FALSE(core::server::next_launch(off, midnight));
}

TEST(Launches, TakeTheZoneAsTheMachineHasIt) {
  const core::cron::TimeZones zones{{{"UTC", {.rule = "AAA-0:15"}}}};
  EXPECT_EQ(*core::server::next_launch(every_hour(), midnight, &zones) - midnight, 45min);
}

TEST(Launches, MakeAChildThatIsNotPeriodicItself) {
  core::Rng rng{3};
  const core::Now now{{}, midnight + 1h};
  const auto command = core::server::launch_of(every_hour(), now.wall, true, now, rng);
  ASSERT_TRUE(command.child && command.eval);
  EXPECT_EQ(command.child->id, "report/periodic-" + std::to_string(now.wall.unix_ns / 1'000'000'000));
  EXPECT_EQ(command.child->parent_id, "report");
  EXPECT_FALSE(command.child->is_periodic());
  EXPECT_EQ(command.eval->job_id, command.child->id);
}

TEST(Launches, HappenOnceForEachTime) {
  World world;
  world.apply(state::RegisterJob{every_hour(), std::nullopt, std::nullopt, world.now});
  core::Rng rng{3};
  const core::Now now{{}, world.now};
  const auto command = core::server::launch_of(*world.state.job("default", "report"), now.wall, true, now, rng);
  world.apply(command);
  world.apply(command);  // a leader that missed the first launch repeats it
  int children = 0;
  int evals = 0;
  world.state.jobs("default", "report/", [&](const auto&) { return ++children > 0; });
  world.state.evals("", [&](const auto&) { return ++evals > 0; });
  EXPECT_EQ(children, 1);
  EXPECT_EQ(evals, 1);
}

struct Launching : testing::Test {
  DutyBench<core::server::Launches> bench;
  World& world = bench.world;
  model::Job job = every_hour();

  Launching() {
    world.add_nodes(1);
    world.now = midnight;
    job.periodic->prohibit_overlap = true;
    job.submit_time = midnight.unix_ns;
    submit();
  }
  void submit() { bench.apply(state::RegisterJob{job, std::nullopt, std::nullopt, world.now}); }
  std::size_t children() const { return world.state.job_count() - 1; }
  void launch_after(core::Duration time) {
    bench.wait(time);
    bench.commit();
  }
};

TEST_F(Launching, Decides) {
  const auto at = [&](core::Duration time) { world.now = midnight + time; };
  const auto launched = [&] { world.apply(core::server::launch_of(job, midnight + 1h, true, bench.now(), world.rng)); };
  const auto hold = [&] { world.apply(state::HoldJob{.namespace_ = "default", .job_id = job.id, .held = true}); };
  const auto stop = [&] { world.apply(state::DeregisterJob{"default", job.id, false, std::nullopt, world.now}); };
  expect_decisions<core::server::Launches>(
      world, {
                 {"before the first time", [&] { at(59min); }, ""},
                 {"at the first time", [&] { at(1h); }, "report/periodic-1799974800"},
                 {"three times were missed", [&] { at(3h + 1min); }, "report/periodic-1799982000"},
                 {"it was launched",
                  [&] {
                    at(1h);
                    launched();
                  },
                  ""},
                 {"the last child still runs",
                  [&] {
                    at(2h);
                    launched();
                  },
                  "skip"},
                 {"it is held",
                  [&] {
                    at(1h);
                    hold();
                  },
                  ""},
                 {"it is stopped",
                  [&] {
                    at(1h);
                    stop();
                  },
                  ""},
             });
}

TEST_F(Launching, GoesOnAfterALaunchByAClockThatWasFarAhead) {
  world.apply(core::server::launch_of(job, midnight + 24h, false, bench.now(), world.rng));
  launch_after(1s);
  launch_after(1h);
  EXPECT_EQ(children(), 1U);
}

TEST_F(Launching, GoesOnWhenAllServersKnowLaunches) {
  bench.level = 1;
  launch_after(1h);
  EXPECT_EQ(children(), 0U);
  bench.level = 2;
  launch_after(2s);
  EXPECT_NE(world.state.job("default", core::server::child_id(job, midnight + 1h)), nullptr);
}

TEST_F(Launching, TriesARefusedLaunchAgainForTheSameTime) {
  bench.wait(1h);
  bench.refuse();
  launch_after(2s);
  EXPECT_NE(world.state.job("default", core::server::child_id(job, midnight + 1h)), nullptr);
}

TEST_F(Launching, HasOneLaunchUnderWayAtATime) {
  bench.wait(1h);
  submit();
  bench.wait(1h);
  EXPECT_EQ(bench.proposed.size(), 1U);
}

TEST_F(Launching, DoesNotOverlapWithAChildThatIsStillStopping) {
  launch_after(1h);
  const std::string child = core::server::child_id(job, midnight + 1h);
  world.process(*world.evals(model::EvalStatus::pending).at(0));
  world.apply(state::DeregisterJob{"default", child, false, std::nullopt, world.now});
  world.process(world.new_eval(child, model::EvalTrigger::job_deregister));
  launch_after(1h);
  EXPECT_EQ(children(), 1U);
  world.report(world.allocs(child).at(0)->id, model::ClientStatus::complete);
  launch_after(1h);
  EXPECT_EQ(children(), 2U);
}

TEST_F(Launching, DoesNotRepeatALaunchUnderALeaderWhoseClockIsBehind) {
  launch_after(1h);
  world.now = world.now + -10s;
  bench.begin();
  bench.wait(20s);
  EXPECT_TRUE(bench.proposed.empty());
}

}  // namespace
