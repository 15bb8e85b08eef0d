// What becomes of a job's allocations as jobs, nodes and tasks change.
#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;
using model::ClientStatus;
using model::EvalTrigger;

std::vector<std::string> names(std::initializer_list<int> numbers) {
  std::vector<std::string> all;
  for (const int n : numbers) all.push_back("web.web[" + std::to_string(n) + "]");
  return all;
}

model::DesiredUpdates updates_of(const scheduler::Scheduled& scheduled) { return scheduled.plan.annotations.at("web"); }

TEST(Reconcile, DoesNothingTwice) {
  World world;
  world.add_nodes(3);
  world.run(make_job("web", 4));
  const auto again = world.plan(world.new_eval("web", EvalTrigger::node_update));
  EXPECT_TRUE(again.plan.empty());
  EXPECT_EQ(updates_of(again).ignore, 4u);
}

TEST(Reconcile, StopsTheHighestNumbersFirst) {
  World world;
  world.add_nodes(3);
  world.run(make_job("web", 5));
  world.run(make_job("web", 2));
  EXPECT_EQ(world.live_names("web"), names({0, 1}));
  for (const auto& alloc : world.allocs("web"))
    if (alloc->terminal()) {
      EXPECT_EQ(alloc->desired_description, "alloc not needed due to job update");
    }
  world.run(make_job("web", 3));
  EXPECT_EQ(world.live_names("web"), names({0, 1, 2}));
}

TEST(Reconcile, StopsAllOfAJobThatIsStoppedOrPurged) {
  for (const bool purge : {false, true}) {
    World world;
    world.add_nodes(2);
    world.run(make_job("web", 3));
    world.apply(core::state::DeregisterJob{"default", "web", purge, std::nullopt, world.now});
    EXPECT_EQ(world.process(world.new_eval("web", EvalTrigger::job_deregister)).status, model::EvalStatus::complete);
    EXPECT_TRUE(world.live("web").empty());
    EXPECT_EQ(world.allocs("web").size(), 3u);
  }
}

TEST(Reconcile, LeavesNothingQueuedOfAStoppedJob) {
  World world;
  world.run(make_job("web", 3));
  ASSERT_EQ(world.state.job_summary("default", "web")->summary.at("web").queued, 3);
  world.apply(core::state::DeregisterJob{"default", "web", false, std::nullopt, world.now});
  world.process(world.new_eval("web", EvalTrigger::job_deregister));
  EXPECT_EQ(world.state.job_summary("default", "web")->summary.at("web").queued, 0);
}

TEST(Reconcile, StopsGroupsThatAreGone) {
  World world;
  world.add_nodes(2);
  auto job = make_job("web", 2);
  job.task_groups.push_back(job.task_groups[0]);
  job.task_groups[1].name = "extra";
  world.run(job);
  EXPECT_EQ(world.live("web").size(), 4u);
  world.run(make_job("web", 2));
  EXPECT_EQ(world.live_names("web"), names({0, 1}));
}

TEST(Reconcile, ReplacesWhatIsLostWithItsNode) {
  World world;
  world.add_nodes(2);
  world.run(make_job("web", 4));
  world.set_status("n0", model::NodeStatus::down);
  world.process(world.new_eval("web", EvalTrigger::node_update));
  EXPECT_EQ(world.live_names("web"), names({0, 1, 2, 3}));
  for (const auto& alloc : world.allocs("web")) {
    if (alloc->node_id == "n0") {
      EXPECT_EQ(alloc->client_status, ClientStatus::lost);
      EXPECT_EQ(alloc->desired_status, model::DesiredStatus::stop);
      EXPECT_EQ(alloc->desired_description, "alloc is lost since its node is down");
      EXPECT_FALSE(alloc->next_allocation.empty());
    }
  }
}

TEST(Reconcile, MarksStopsLostThatTheirNodeWillNeverConfirm) {
  World world;
  world.add_nodes(1);
  world.run(make_job("web", 1));
  const std::string id = world.live("web")[0]->id;
  world.report(id, ClientStatus::running);
  world.run(make_job("web", 0));
  EXPECT_EQ(world.state.alloc(id)->client_status, ClientStatus::running);
  world.set_status("n0", model::NodeStatus::down);
  world.process(world.new_eval("web", EvalTrigger::node_update));
  EXPECT_EQ(world.state.alloc(id)->client_status, ClientStatus::lost);
}

TEST(Reconcile, MovesWhatIsToMigrate) {
  World world;
  world.add_nodes(2);
  world.run(make_job("web", 2));
  const auto before = world.live("web");
  model::DesiredTransition migrate;
  migrate.migrate = true;
  world.apply(core::state::UpdateDesiredTransition{{{before[0]->id, migrate}}, {}, world.now});
  world.apply(
      core::state::UpdateNodeEligibility{before[0]->node_id, model::Eligibility::ineligible, {}, {}, world.now});
  const auto eval = world.new_eval("web", EvalTrigger::node_drain);
  EXPECT_EQ(updates_of(world.plan(eval)).migrate, 1u);
  world.process(eval);
  EXPECT_EQ(world.live_names("web"), names({0, 1}));
  EXPECT_EQ(world.state.alloc(before[0]->id)->desired_description, "alloc is being migrated");
  for (const auto& alloc : world.live("web")) {
    EXPECT_NE(alloc->id, before[0]->id);
  }
}

TEST(Reconcile, TellsInPlaceFromDestructiveUpdates) {
  World world;
  world.add_nodes(2);
  auto job = make_job("web", 2);
  world.run(job);
  std::set<std::string> before;
  for (const auto& alloc : world.live("web")) before.insert(alloc->id);

  job.constraints.push_back({"${attr.kernel.name}", "linux", "="});
  auto eval = world.submit(job);
  EXPECT_EQ(updates_of(world.plan(eval)).in_place_update, 2u);
  world.process(eval);
  for (const auto& alloc : world.live("web")) {
    EXPECT_TRUE(before.contains(alloc->id));
    EXPECT_EQ(alloc->job->version, 1u);
  }

  job.task_groups[0].tasks[0].env["A"] = "b";
  eval = world.submit(job);
  EXPECT_EQ(updates_of(world.plan(eval)).destructive_update, 2u);
  world.process(eval);
  EXPECT_EQ(world.live_names("web"), names({0, 1}));
  for (const auto& alloc : world.live("web")) {
    EXPECT_FALSE(before.contains(alloc->id));
  }
  for (const auto& id : before)
    EXPECT_EQ(world.state.alloc(id)->desired_description, "alloc is being updated due to job update");
}

TEST(Reconcile, ReplacesInsteadOfUpdatingWhereItMayNoLongerStay) {
  World world;
  world.add_nodes(1);
  auto job = make_job("web", 1);
  world.run(job);
  auto other = make_node("other");
  other.meta["ssd"] = "yes";
  world.add(other);
  job.constraints.push_back({"${meta.ssd}", "yes", "="});
  world.run(job);
  ASSERT_EQ(world.live("web").size(), 1u);
  EXPECT_EQ(world.live("web")[0]->node_id, "other");
}

TEST(Reconcile, KeepsTheOldWhenThereIsNoRoomForTheNew) {
  World world;
  world.add_nodes(1);
  auto job = make_job("web", 1);
  world.run(job);
  job.task_groups[0].tasks[0].resources->memory_mb = 9000;
  const auto eval = world.run(job);
  ASSERT_EQ(world.live("web").size(), 1u);
  EXPECT_EQ(world.live("web")[0]->job->version, 0u);
  EXPECT_EQ(eval.queued_allocations.at("web"), 1);
  EXPECT_EQ(world.evals(model::EvalStatus::blocked).size(), 1u);
}

TEST(Reconcile, UsesTheRoomOfWhatItReplaces) {
  World world;
  world.add_nodes(1);
  auto job = make_job("web", 1);
  job.task_groups[0].tasks[0].resources->memory_mb = 8192;
  world.run(job);
  job.task_groups[0].tasks[0].env["A"] = "b";
  const auto eval = world.run(job);
  EXPECT_TRUE(eval.failed_tg_allocs.empty());
  ASSERT_EQ(world.live("web").size(), 1u);
  EXPECT_EQ(world.live("web")[0]->job->version, 1u);
}

TEST(Reconcile, RunsABatchOnceAVersion) {
  World world;
  world.add_nodes(2);
  auto job = make_job("web", 2);
  job.type = "batch";
  world.run(job);
  for (const auto& alloc : world.live("web")) world.report(alloc->id, ClientStatus::complete);
  EXPECT_TRUE(world.plan(world.new_eval("web", EvalTrigger::node_update)).plan.empty());
  job.task_groups[0].tasks[0].env["A"] = "b";
  world.run(job);
  EXPECT_EQ(world.live_names("web"), names({0, 1}));
}

// nomad#2419, #1269: more or fewer instances than wanted.
TEST(Reconcile, CountsWhatEndedWellOnALostNodeAndItsSuccessorOnce) {
  World world;
  world.add(make_node("n0"));
  auto job = make_job("web", 2);
  job.type = "batch";
  world.run(job);
  const auto given_up = world.live("web");
  // There is no room elsewhere yet: what comes later does not know whose place it takes.
  world.set_status("n0", model::NodeStatus::down);
  world.process(world.new_eval("web", EvalTrigger::node_update));
  world.add(make_node("n1"));
  world.process(world.new_eval("web", EvalTrigger::queued_allocs));
  ASSERT_EQ(world.live_names("web"), names({0, 1}));
  // The first ends well twice, the second is lost again.
  world.report(given_up[0]->id, ClientStatus::complete);
  for (const auto& alloc : world.live("web"))
    if (alloc->name == given_up[0]->name) world.report(alloc->id, ClientStatus::complete);
  world.set_status("n1", model::NodeStatus::down);
  world.add(make_node("n2"));
  world.process(world.new_eval("web", EvalTrigger::node_update));
  ASSERT_EQ(world.live("web").size(), 1u);
  EXPECT_EQ(world.live("web")[0]->name, given_up[1]->name);
}

TEST(Reconcile, ReplacesAServiceThatHasEnded) {
  World world;
  world.add_nodes(2);
  world.run(make_job("web", 1));
  world.report(world.live("web")[0]->id, ClientStatus::complete);
  world.process(world.new_eval("web", EvalTrigger::alloc_failure));
  EXPECT_EQ(world.live_names("web"), names({0}));
}

TEST(System, RunsOnEveryNodeThatCan) {
  World world;
  world.add_nodes(3);
  auto windows = make_node("win");
  windows.attributes["kernel.name"] = "windows";
  world.add(windows);
  auto job = make_job("web", 1);
  job.type = "system";
  job.constraints.push_back({"${attr.kernel.name}", "linux", "="});
  auto eval = world.run(job);
  EXPECT_TRUE(eval.failed_tg_allocs.empty());
  EXPECT_EQ(world.live_names("web"), names({0, 0, 0}));
  world.add(make_node("new"));
  world.set_status("n0", model::NodeStatus::down);
  world.process(world.new_eval("web", EvalTrigger::node_update));
  std::set<std::string> nodes;
  for (const auto& alloc : world.live("web")) nodes.insert(alloc->node_id);
  EXPECT_EQ(nodes, (std::set<std::string>{"n0", "n1", "n2", "new"}));

  // What is on a node that is down may come back with it: nothing takes its place.
  job.task_groups[0].tasks[0].env["A"] = "b";
  world.run(job);
  EXPECT_EQ(world.live("web").size(), 4u);
  for (const auto& alloc : world.live("web")) {
    EXPECT_EQ(alloc->job->version, alloc->node_id == "n0" ? 0u : 1u);
    EXPECT_EQ(alloc->client_status == ClientStatus::unknown, alloc->node_id == "n0");
  }
}

TEST(System, SaysWhereThereIsNoRoomAndRunsSysbatchOnce) {
  World world;
  world.add_nodes(2);
  world.run(make_job("filler", 15));
  auto job = make_job("web", 1);
  job.type = "sysbatch";
  job.task_groups[0].tasks[0].resources->cpu = 1000;
  auto eval = world.run(job);
  EXPECT_EQ(eval.queued_allocations.at("web") + static_cast<int>(world.live("web").size()), 2);
  EXPECT_GE(eval.queued_allocations.at("web"), 1);
  EXPECT_GE(eval.failed_tg_allocs.at("web").dimension_exhausted.at("cpu"), 1);
  for (const auto& alloc : world.live("web")) world.report(alloc->id, ClientStatus::complete);
  world.run(make_job("filler", 0));
  for (const auto& alloc : world.allocs("filler")) world.report(alloc->id, ClientStatus::complete);
  world.process(world.new_eval("web", EvalTrigger::queued_allocs));
  for (const auto& alloc : world.live("web")) world.report(alloc->id, ClientStatus::complete);
  EXPECT_EQ(world.allocs("web").size(), 2u);
  EXPECT_TRUE(world.plan(world.new_eval("web", EvalTrigger::node_update)).plan.empty());
}

// What was stopped to be moved is still to be done, also when there is no room for it at once.
TEST(Reconcile, RunsABatchAgainThatAMoveHasCutShort) {
  World world;
  world.add_nodes(1);
  model::Job job = make_job("sums", 1);
  job.type = "batch";
  world.run(job);
  const std::string id = world.live("sums")[0]->id;
  world.report(id, ClientStatus::running);
  model::DesiredTransition migrate;
  migrate.migrate = true;
  world.apply(core::state::UpdateDesiredTransition{{{id, migrate}}, {}, world.now});
  world.apply(core::state::UpdateNodeEligibility{"n0", model::Eligibility::ineligible, {}, {}, world.now});
  world.process(world.new_eval("sums", EvalTrigger::node_drain));
  model::Allocation ended = *world.state.alloc(id);
  ended.client_status = ClientStatus::complete;
  ended.task_states["server"].state = model::TaskRunState::dead;
  ended.task_states["server"].events.emplace_back().type = "Killing";
  world.apply(core::state::UpdateAllocsFromClient{{ended}, {}, world.now});
  world.apply(core::state::UpdateNodeEligibility{"n0", model::Eligibility::eligible, {}, {}, world.now});
  world.process(world.new_eval("sums", EvalTrigger::node_update));
  EXPECT_EQ(world.live("sums").size(), 1U);
}

TEST(Reconcile, StopsWhatComesBackAndIsNotWantedAnyMore) {
  World world;
  world.config.deployments = false;
  world.add_nodes(1);
  world.run(make_job("web", 1));
  const std::string id = world.live("web")[0]->id;
  world.report(id, ClientStatus::running);
  world.set_status("n0", model::NodeStatus::down);
  world.process(world.new_eval("web", EvalTrigger::node_update));
  ASSERT_EQ(world.state.alloc(id)->client_status, ClientStatus::unknown);
  world.set_status("n0", model::NodeStatus::ready);
  world.run(make_job("web", 0));
  EXPECT_TRUE(world.state.alloc(id)->server_terminal());
}

struct Drained : testing::Test {
  World world;
  std::string id;

  /// One allocation on n0, which is drained within a minute; it is to move. n1 is full.
  Drained() {
    world.add_nodes(1);
    world.run(make_job("web", 1));
    world.add(make_node("n1"));
    model::Job filler = make_job("filler", 1);
    filler.constraints.push_back({"${node.unique.id}", "n1", "="});
    filler.task_groups[0].tasks[0].resources->cpu = 3900;
    world.run(filler);
    id = world.live("web")[0]->id;
    world.report(id, ClientStatus::running);
    model::DrainStrategy drain{.deadline = 1min, .force_deadline = world.now + 1min, .started_at = world.now};
    world.apply(core::state::DrainNode{.node_id = "n0", .drain = drain, .meta = {}, .evals = {}, .time = world.now});
    model::DesiredTransition migrate;
    migrate.migrate = true;
    world.apply(core::state::UpdateDesiredTransition{{{id, migrate}}, {}, world.now});
  }
  void evaluate() { world.process(world.new_eval("web", EvalTrigger::node_drain)); }
  bool goes_on() const { return !world.state.alloc(id)->server_terminal(); }
};

TEST_F(Drained, GoesOnUntilThereIsRoomElsewhere) {
  evaluate();
  EXPECT_TRUE(goes_on());
  EXPECT_EQ(world.evals(model::EvalStatus::blocked).size(), 1U);
  world.add(make_node("n2"));
  evaluate();
  EXPECT_FALSE(goes_on());
  ASSERT_EQ(world.live("web").size(), 1U);
  EXPECT_EQ(world.live("web")[0]->node_id, "n2");
}

// On the only machine there is, or the only one that the job may use, nothing would come of waiting.
TEST_F(Drained, IsStoppedWhereNoOtherNodeCouldEverRunIt) {
  world.set_status("n1", model::NodeStatus::down);
  evaluate();
  EXPECT_FALSE(goes_on());
}

TEST_F(Drained, IsStoppedWhenTheTimeIsUp) {
  world.now = world.now + 1min;
  evaluate();
  EXPECT_FALSE(goes_on());
}

TEST_F(Drained, StaysWhenTheDrainIsCalledOff) {
  evaluate();
  world.apply(core::state::DrainNode{
      .node_id = "n0", .drain = {}, .mark_eligible = true, .meta = {}, .evals = {}, .time = world.now});
  evaluate();
  EXPECT_TRUE(goes_on());
  EXPECT_EQ(world.live("web").size(), 1U);
}

// A client comes back with a version of the job that is no longer wanted, and the new one runs elsewhere.
TEST(Reconcile, StopsTheOlderVersionOfAReturningClient) {
  for (const char* const wish : {"keep_original", "best_score", "longest_running", "keep_replacement"}) {
    World world;
    world.config.deployments = false;
    world.add_nodes(2);
    const auto release = [&](const std::string& number) {
      model::Job job = make_job("web", 1);
      job.task_groups[0].disconnect =
          model::DisconnectStrategy{.lost_after = 30min, .replace = true, .reconcile = wish};
      job.task_groups[0].tasks[0].env["RELEASE"] = number;
      return job;
    };
    world.run(release("1"));
    const auto first = world.live("web")[0];
    world.report(first->id, ClientStatus::running);
    world.set_status(first->node_id, model::NodeStatus::disconnected);
    world.process(world.new_eval("web", EvalTrigger::node_update));
    world.run(release("2"));
    world.set_status(first->node_id, model::NodeStatus::ready);
    world.process(world.new_eval("web", EvalTrigger::node_update));
    world.report(first->id, ClientStatus::running);
    world.process(world.new_eval("web", EvalTrigger::reconnect));
    ASSERT_EQ(world.live("web").size(), 1U) << wish;
    EXPECT_EQ(world.live("web")[0]->job->task_groups[0].tasks[0].env.at("RELEASE"), "2") << wish;
  }
}

}  // namespace
