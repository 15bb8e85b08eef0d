// Tests the deployment watcher with the real scheduler and a state that commits immediately.
#include "core/server/leader/deployments.hpp"

#include <utility>

#include <gtest/gtest.h>

#include "core/state/watch.hpp"
#include "tests/core/scheduler/web_job.hpp"
#include "tests/core/server/decision_table.hpp"

namespace core::server {
namespace {

using model::DeploymentStatus;

class DeploymentWatcher : public testing::Test, public tests::WebJob, public Leader {
 protected:
  DeploymentWatcher() { world.add_nodes(2); }

  std::function<void()> before_commit;  // called before the next proposal commits

  static model::Job with_deadline(model::Job job) {
    job.task_groups[0].update->progress_deadline = 10min;
    return job;
  }
  /// Notifies the watcher that this row changed.
  void touch(state::Table table, const std::string& key) {
    state::Applied applied;
    applied.touched.push_back({table, key});
    watcher_.applied(now(), state::UpdateEvals{}, applied, effects_);
  }
  void submit(const model::Job& job) {
    world.run(job);
    touch(state::Table::deployments, deployment().id);
  }
  void set_held(const model::Job& job, bool held) {
    const state::Command command =
        state::HoldJob{.namespace_ = job.namespace_, .job_id = job.id, .held = held, .time = world.now};
    const state::Applied applied = world.state.apply(++world.index, command);
    EXPECT_EQ(applied.error, "");
    watcher_.applied(now(), command, applied, effects_);
  }
  /// Runs the watcher and the scheduler for the given time.
  void watch(Duration time) {
    for (; time > Duration{}; time -= 1s) {
      pass_time(1s);
      if (watcher_.deadline() <= now().instant) watcher_.wake(now(), effects_);
      if (!proposals_.empty() && before_commit) std::exchange(before_commit, nullptr)();
      for (auto& [command, proposal] : std::exchange(proposals_, {})) {
        const state::Applied applied = world.state.apply(++world.index, command);
        proposal.then(now(), {world.index, applied.error}, effects_);
      }
    }
  }

 private:
  Now now() const { return {Instant{world.now.unix_ns}, world.now}; }

  const Config& config() const override { return config_; }
  const state::State& state() const override { return world.state; }
  Rng& rng() override { return world.rng; }
  Chances& chances() override { return chances_; }
  NodeCredentials& credentials() override { return credentials_; }
  bool knows(std::uint32_t) const override { return true; }
  std::vector<std::string> server_addresses() const override { return {}; }
  void propose(Now, state::Command command, Proposal proposal, Effects&) override {
    proposals_.emplace_back(std::move(command), std::move(proposal));
  }
  void ask_region(std::string, wire::rpc::ApiForward, RegionAnswer, Effects&) override {}
  core::world::ComputeToken next_computation() override { return {}; }
  void count(const char*, std::uint64_t) override {}

  Config config_;
  Chances chances_{Rng{4}, Rng{5}, Rng{6}};
  NodeCredentials credentials_;
  std::vector<std::pair<state::Command, Proposal>> proposals_;
  core::world::Effects of_world_;
  std::vector<Output> outputs_;
  std::vector<state::Touched> touched_;
  Effects effects_{of_world_, outputs_, touched_};
  Deployments watcher_{*this};
};

TEST_F(DeploymentWatcher, Decides) {
  deploy(service(2, "a"));
  const auto update = [&](std::int32_t canaries, bool auto_promote = false) {
    model::Job job = with_deadline(service(2, "b", 1, canaries));
    job.task_groups[0].update->auto_promote = auto_promote;
    world.run(job);
  };
  const auto judge = [&](bool healthy) { report_health(of_release("b").at(0)->id, healthy); };
  const auto wait = [&] { world.now = world.now + 11min; };
  const auto collect_old = [&] {
    world.report(of_release("a").at(0)->id, model::ClientStatus::failed);
    state::DeleteEvals garbage;
    for (const auto& alloc : world.allocs("web"))
      if (alloc->client_terminal()) garbage.alloc_ids.push_back(alloc->id);
    world.apply(garbage);
  };
  tests::expect_decisions<Deployments>(world, {
                                                  {"no deployment is active", {}, ""},
                                                  {"the first batch is starting", [&] { update(0); }, ""},
                                                  {"it is healthy",
                                                   [&] {
                                                     update(0);
                                                     judge(true);
                                                   },
                                                   "evaluate web (deployment-watcher)"},
                                                  {"an evaluation has seen that",
                                                   [&] {
                                                     update(0);
                                                     judge(true);
                                                     evaluate();
                                                   },
                                                   ""},
                                                  {"it is unhealthy",
                                                   [&] {
                                                     update(0);
                                                     judge(false);
                                                   },
                                                   "reschedule 1, evaluate web (deployment-watcher)"},
                                                  {"the same without a deadline",
                                                   [&] {
                                                     world.run(service(2, "b"));
                                                     judge(false);
                                                   },
                                                   "Failed due to unhealthy allocations"},
                                                  {"the deadline has passed",
                                                   [&] {
                                                     update(0);
                                                     wait();
                                                   },
                                                   "Failed due to progress deadline"},
                                                  {"the same while it is paused",
                                                   [&] {
                                                     update(0);
                                                     set_deployment(DeploymentStatus::paused);
                                                     wait();
                                                   },
                                                   ""},
                                                  {"a failed instance was collected",
                                                   [&] {
                                                     update(0);
                                                     collect_old();
                                                   },
                                                   "evaluate web (deployment-watcher)"},
                                                  {"a canary waits for an operator",
                                                   [&] {
                                                     update(1);
                                                     judge(true);
                                                     evaluate();
                                                     wait();
                                                   },
                                                   ""},
                                                  {"a canary promotes itself",
                                                   [&] {
                                                     update(1, true);
                                                     judge(true);
                                                   },
                                                   "promote"},
                                              });
}

TEST_F(DeploymentWatcher, ANewLeaderCountsTheDeadlineFromARelease) {
  world.state.raise_level({state::level_of_history, ""});
  model::Job job = with_deadline(service(1, "a"));
  job.datacenters = {"nowhere"};
  submit(job);
  set_held(job, true);
  world.now = world.now + 15min;
  set_held(job, false);
  tests::expect_decisions<Deployments>(
      world, {
                 {"just released", {}, ""},
                 {"a whole deadline later", [&] { world.now = world.now + 10min; }, "Failed due to progress deadline"},
             });
}

TEST_F(DeploymentWatcher, CancelsTheDeploymentOfAVersionWhoseSuccessorWaitsAtItsGate) {
  model::Job job = service(1, "a");
  job.datacenters = {"nowhere"};
  submit(job);
  state::DeleteEvals blocked;
  for (const auto& eval : world.evals(model::EvalStatus::blocked)) blocked.eval_ids.push_back(eval->id);
  world.apply(blocked);
  job.dependencies = model::JobDependencies{1h, {{"migrate", "jobComplete"}}};
  const auto eval = core::server::evaluation_of(job, model::EvalTrigger::job_register, {{}, world.now}, world.rng);
  world.apply(state::RegisterJob{job, std::nullopt, eval, world.now});
  tests::expect_decisions<Deployments>(world, {{"it waits", {}, "Cancelled due to newer version of job"}});
}

TEST_F(DeploymentWatcher, FailsADeploymentThatPlacesNothingAtItsDeadline) {
  model::Job job = with_deadline(service(1, "a"));
  job.datacenters = {"nowhere"};
  submit(job);
  watch(9min + 58s);
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  watch(3s);
  EXPECT_EQ(deployment().status_description, model::deployment_text::no_progress);
}

TEST_F(DeploymentWatcher, GivesAHeldJobItsWholeDeadlineAfterTheRelease) {
  model::Job job = with_deadline(service(1, "a"));
  job.datacenters = {"nowhere"};
  submit(job);
  set_held(job, true);
  watch(15min);
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  set_held(job, false);
  watch(9min + 58s);
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  watch(4s);
  EXPECT_EQ(deployment().status_description, model::deployment_text::no_progress);
}

TEST_F(DeploymentWatcher, WaitsForPromotionForEverButNotForACanaryThatHasEnded) {
  deploy(service(1, "a"));
  model::Job job = with_deadline(service(1, "b", 1, 1));
  job.task_groups[0].reschedule_policy->unlimited = false;
  submit(job);
  report_all_healthy();
  watch(30min);
  ASSERT_EQ(deployment().status, DeploymentStatus::running);
  const std::string canary = of_release("b").at(0)->id;
  crash(canary);
  touch(state::Table::allocs, state::watch::job_allocs("default", "web").key);
  watch(9min);
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  watch(2min);
  EXPECT_EQ(deployment().status, DeploymentStatus::failed);
}

// An instance that waits to be rescheduled is not counted when a deployment starts, but its replacement is.
TEST_F(DeploymentWatcher, FailsIfEnoughAreHealthyButAnOldAllocationCannotBeReplaced) {
  deploy(service(2, "a"));
  submit(with_deadline(service(2, "b")));
  for (const char* node : {"n0", "n1"})
    world.apply(state::UpdateNodeEligibility{node, model::Eligibility::ineligible, {}, {}, world.now});
  state::ApplyPlanResult smaller{.time = world.now};
  smaller.deployment_sizes = {{deployment().id, deployment().task_groups.begin()->first, 1, 0}};
  world.apply(smaller);
  report_all_healthy();
  touch(state::Table::deployments, deployment().id);
  watch(9min);
  ASSERT_EQ(of_release("a").size(), 1U);
  EXPECT_EQ(deployment().status, DeploymentStatus::running);
  watch(2min);
  EXPECT_EQ(deployment().status_description, model::deployment_text::no_progress);
}

TEST_F(DeploymentWatcher, LetsTheUpdateGoOnWhenAHealthyAllocationHasRestarted) {
  deploy(service(2, "a"));
  submit(service(2, "b"));
  report_all_healthy();
  model::Allocation alloc = *of_release("b").at(0);
  alloc.task_states["server"].restarts = 1;
  for (const auto status : {model::ClientStatus::pending, model::ClientStatus::running}) {
    alloc.client_status = status;
    world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    touch(state::Table::allocs, state::watch::job_allocs("default", "web").key);
    watch(5s);
    EXPECT_EQ(of_release("b").size(), status == model::ClientStatus::running ? 2U : 1U);
  }
}

TEST_F(DeploymentWatcher, ReplacesAnAllocationThatFailedWhileItWasUpdatedInPlace) {
  deploy(service(1, "a"));
  const std::string first = of_release("a").at(0)->id;
  model::Job job = with_deadline(service(1, "a"));
  job.priority = 20;
  const model::Evaluation eval = world.submit(job);
  const model::Plan plan = world.plan(eval).plan;
  ASSERT_EQ(plan.placements.at(0).id, first);
  world.report(first, model::ClientStatus::failed);
  state::ApplyPlanResult command{eval.id, plan.job, {}, plan.placements, {}, world.now};
  command.deployment = plan.deployment;
  world.apply(command);
  touch(state::Table::deployments, deployment().id);
  watch(1min);
  EXPECT_NE(world.state.alloc(first)->next_allocation, "");
}

TEST_F(DeploymentWatcher, LeavesTheDeploymentOfAPurgedJobToTheScheduler) {
  submit(service(1, "a"));
  report_health(of_release("a").at(0)->id, false);
  world.apply(state::DeregisterJob{"default", "web", true, std::nullopt, world.now});
  world.apply(state::RegisterJob{service(1, "b"), std::nullopt, std::nullopt, world.now});
  watch(5s);
  EXPECT_NE(deployment().status, DeploymentStatus::failed);
}

TEST_F(DeploymentWatcher, DoesNotTakeADelayedEvaluationForOneThatHasSeenTheHealth) {
  submit(service(1, "a"));
  report_all_healthy();
  model::Evaluation delayed = world.new_eval("web", model::EvalTrigger::failed_follow_up);
  delayed.wait_until = world.now + 1h;
  world.apply(state::UpdateEvals{{delayed}, world.now});
  watch(5s);
  EXPECT_EQ(deployment().status, DeploymentStatus::successful);
}

TEST_F(DeploymentWatcher, DoesNotRollBackOverAVersionThatIsRegisteredMeanwhile) {
  model::Job job = with_deadline(service(1, "a"));
  job.task_groups[0].update->auto_revert = true;
  world.run(job);
  report_all_healthy();
  evaluate();
  job.task_groups[0].tasks[0].env["RELEASE"] = "bad";
  submit(job);
  watch(9min);
  job.task_groups[0].tasks[0].env["RELEASE"] = "fixed";
  before_commit = [&] { world.submit(job); };
  watch(2min);
  ASSERT_FALSE(before_commit);
  EXPECT_EQ(world.state.job("default", "web")->task_groups[0].tasks[0].env.at("RELEASE"), "fixed");
}

}  // namespace
}  // namespace core::server
