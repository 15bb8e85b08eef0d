// Tests the versions that wait for their dependencies, and which run meets a dependency.
#include "core/server/leader/launches.hpp"
#include "core/state/gates.hpp"
#include "core/state/runs.hpp"
#include "tests/core/server/gated.hpp"

namespace tests::gates {
namespace {

struct Admitted : Gated {
  Admitted() {
    bench.level = state::level_of_admissions;
    bench.begin();
  }

  static model::Job release(const std::string& id, const std::string& number) {
    model::Job job = batch(id);
    job.meta["release"] = number;
    return job;
  }
  /// A service that waits for the migration of its release, as the API submits it at level 6.
  static model::Job web(const std::string& number) {
    model::Job job = release("web", number);
    job.type = "service";
    job.dependencies = model::JobDependencies{1h, {{"migrate", "jobComplete", {"release"}}}};
    job.admission = std::make_shared<const model::JobAdmission>(model::JobAdmission{.unmet = true});
    return job;
  }
  void migrate(const std::string& number, model::ClientStatus status = model::ClientStatus::complete) {
    submit(release("migrate", number));
    end("migrate", status);
  }
  void run_first_release() {
    migrate("1");
    submit(web("1"));
    ASSERT_EQ(step(), "web to open");
    place("web");
  }
  void scale(std::int32_t count) {
    model::Job job = *current();
    job.task_groups.front().count = count;
    const auto eval = core::server::evaluation_of(job, model::EvalTrigger::job_scaling, bench.now(), world.rng);
    EXPECT_EQ(bench.apply(state::RegisterJob{job, job.job_modify_index, eval, world.now, model::ScalingEvent{}}), "");
  }
  state::Ref<model::Job> current() const { return world.state.job("default", "web"); }
  /// The newest first. A star marks an update that has never been current.
  std::string versions() const {
    std::string out;
    world.state.submitted_versions("default", "web", [&](const state::Ref<model::Job>& one) {
      out += (out.empty() ? "" : " ") + std::to_string(one->version) + (one->is_unapplied_update() ? "*" : "");
      return true;
    });
    return out;
  }

  void submit_periodic(const std::string& id, const std::string& after = "") {
    model::Job job = batch(id);
    job.periodic = model::PeriodicConfig{.enabled = true, .spec = "0 * * * *"};
    job.submit_time = world.now.unix_ns;
    if (!after.empty()) job.dependencies = model::JobDependencies{0s, {{after, "jobComplete"}}};
    EXPECT_EQ(bench.apply(state::RegisterJob{job, std::nullopt, std::nullopt, world.now}), "");
  }
  void go_to_next_hour() {
    world.now = *core::server::next_launch(*world.state.job("default", "extract"), world.now, nullptr);
  }
  std::string launch(const std::string& id, bool is_skipped = false) {
    const auto parent = world.state.job("default", id);
    EXPECT_EQ(bench.apply(core::server::launch_of(*parent, world.now, !is_skipped, bench.now(), world.rng)), "");
    return core::server::child_id(*parent, world.now);
  }
};

TEST_F(Admitted, AnUpdateKeepsItsNumberAndRemembersItsRun) {
  run_first_release();
  submit(web("2"));
  EXPECT_EQ(step(), "");
  EXPECT_EQ(versions(), "1* 0");
  EXPECT_EQ(world.state.job_version("default", "web", 1), nullptr);
  migrate("2");
  EXPECT_EQ(step(), "web to open");
  EXPECT_EQ(versions(), "1 0");
  ASSERT_EQ(current()->admission->met_by.size(), 1U);
  EXPECT_EQ(current()->admission->met_by.front().version, 1U);
  EXPECT_TRUE(state::was_admitted(world.state, *current()));
  EXPECT_EQ(world.state.hash(), world.state.recomputed_hash());
}

TEST_F(Admitted, AWaitingUpdateMovesTheCheckedIndex) {
  run_first_release();
  const std::uint64_t planned_at = current()->job_modify_index;
  submit(web("2"));
  EXPECT_NE(bench.apply(state::RegisterJob{web("3"), planned_at, std::nullopt, world.now}), "");
  EXPECT_EQ(current()->job_modify_index, planned_at);
}

TEST_F(Admitted, AnUpdateThatScalingOvertakesRunsWithItsTagAndTheNewCount) {
  run_first_release();
  submit(web("2"));
  EXPECT_EQ(bench.apply(state::TagJobVersion{"default", "web", 1, model::JobVersionTag{.name = "two"}, world.now}), "");
  for (std::int32_t count = 2; count <= 9; ++count) scale(count);
  EXPECT_EQ(versions(), "9 8 7 6 5 4 1*");
  migrate("2");
  EXPECT_EQ(step(), "web to open");
  EXPECT_EQ(current()->version, 10U);
  EXPECT_EQ(current()->meta.at("release"), "2");
  EXPECT_EQ(current()->task_groups.front().count, 9);
  EXPECT_EQ(current()->version_tag.value().name, "two");
}

TEST_F(Admitted, DiscardedUpdatesDisplaceNoVersionThatRan) {
  run_first_release();
  for (int number = 2; number <= 9; ++number) submit(web(std::to_string(number)));
  EXPECT_EQ(versions(), "8* 7* 6* 5* 4* 3* 0");
  EXPECT_EQ(bench.apply(state::DeregisterJob{"default", "web", false, std::nullopt, world.now}), "");
  EXPECT_EQ(current()->version, 9U);
  EXPECT_EQ(current()->previous_version(), 0U);
  EXPECT_TRUE(state::was_admitted(world.state, *current()));
}

TEST_F(Admitted, AnUpdateOfLevelFiveGetsItsVersionWhenAllServersAreUpgraded) {
  bench.level = state::level_of_history;
  run_first_release();
  model::Job update = web("2");
  update.admission.reset();
  submit(update);
  EXPECT_EQ(step(), "");
  EXPECT_EQ(versions(), "0");
  bench.level = state::level_of_admissions;
  step(10s);
  EXPECT_EQ(versions(), "1* 0");
  migrate("2");
  step();
  EXPECT_EQ(versions(), "1 0");
}

TEST_F(Admitted, TheRunOfAnEarlierVersionMeetsItsOwnRelease) {
  migrate("1");
  migrate("2", model::ClientStatus::failed);
  submit(web("1"));
  EXPECT_EQ(step(), "web to open");
  place("web");
  submit(web("2"));
  EXPECT_EQ(step(), "web to failed");
  EXPECT_FALSE(state::was_admitted(world.state, *world.state.submitted_version("default", "web", 1)));
}

TEST_F(Admitted, AHandlerThatIsNotNeededIsSkippedWithItsDependents) {
  submit(batch("work"));
  submit_after("tidy", "work", "jobFailed");
  submit_after("report", "tidy");
  end("work");
  step();
  step();
  for (const char* const id : {"tidy", "report"})
    EXPECT_EQ(state::finished_run(world.state, *world.state.job("default", id)).value().result,
              model::RunResult::skipped);
}

TEST_F(Admitted, ALaunchWaitsForTheOtherJobsLaunchOfItsTime) {
  submit_periodic("extract");
  submit_periodic("load", "extract");
  go_to_next_hour();
  end(launch("extract"));
  go_to_next_hour();
  const std::string load = launch("load");
  EXPECT_EQ(step(), "") << "the other launch is due";
  const std::string extract = launch("extract");
  EXPECT_EQ(step(), "");

  go_to_next_hour();
  const std::string next_load = launch("load");
  end(extract);
  EXPECT_EQ(step(), load + " to open");
  launch("extract", /*is_skipped=*/true);
  EXPECT_EQ(step(), next_load + " to open");
}

TEST_F(Admitted, AStoppedJobsLastLaunchMeetsNoLaterOne) {
  submit_periodic("extract");
  submit_periodic("load", "extract");
  go_to_next_hour();
  end(launch("extract"));
  EXPECT_EQ(bench.apply(state::DeregisterJob{"default", "extract", false, std::nullopt, world.now}), "");
  world.now = world.now + 1h;
  const std::string load = launch("load");
  EXPECT_EQ(step(), load + " to failed");
}

}  // namespace
}  // namespace tests::gates
