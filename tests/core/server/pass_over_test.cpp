// Tests that a job that fits no node holds up no line, and that nothing passes a parent's limit.
#include "tests/core/server/gated.hpp"

namespace tests::gates {
namespace {

struct Lines : Gated {
  static constexpr std::int32_t too_large = 10'000;  // MiB; a node has 8192
  Lines() { bench.level = state::level_of_admissions; }

  void submit_sized(const std::string& id, std::int32_t memory_mb) {
    model::Job job = batch(id);
    if (id.starts_with("p/")) job.parent_id = "p";
    job.task_groups.at(0).tasks.at(0).resources->memory_mb = memory_mb;
    submit(job);
  }
  /// Runs the job's pending evaluations, and tells the duty.
  void evaluate(const std::string& id) {
    for (const auto& eval : world.evals(model::EvalStatus::pending))
      if (eval->job_id == id) bench.apply(state::UpdateEvals{{world.process(*eval)}, world.now});
  }
  void add_node(const std::string& id, std::int64_t memory_mb, model::NodeStatus status = model::NodeStatus::ready) {
    model::Node node = make_node(id);
    node.node_pool = "batch";
    node.node_resources.memory.memory_mb = memory_mb;
    world.add(node);
    bench.apply(state::UpdateNodeStatus{id, status, std::nullopt, {}, world.now});
  }
  /// Lets the leader decide until it rests, and returns what it has done.
  std::string settle() {
    std::string all;
    for (int round = 0; round < 8; ++round) {
      if (const std::string words = step(); !words.empty()) all += (all.empty() ? "" : "; ") + words;
      bench.finish_computations();
    }
    EXPECT_NE(bench.duty.deadline(), bench.now().instant);
    return all;
  }
  void stall_queue() {
    set_queue(model::BatchQueueConfig{.fifo = model::FifoQueue{}});
    submit_sized("giant", too_large);
    EXPECT_EQ(settle(), "giant to placing");
    evaluate("giant");
  }
  void stall_slot() {
    submit_parent(1);
    submit_sized("p/giant", too_large);
    EXPECT_EQ(settle(), "p/giant to open");
    evaluate("p/giant");
  }
};

TEST_F(Lines, AQueuePassesOverAJobOnlyForOneThatFits) {
  stall_queue();
  submit_sized("huge", too_large);
  EXPECT_EQ(settle(), "");
  submit(batch("small"));
  EXPECT_EQ(settle(), "giant to open, huge to placing");
  evaluate("huge");
  EXPECT_EQ(settle(), "huge to open, small to placing");
  EXPECT_EQ(world.evals(model::EvalStatus::blocked).size(), 2U);
}

TEST_F(Lines, AJobKeepsItsPlaceWhileItsNodeIsDown) {
  add_node("large", 20'000, model::NodeStatus::down);
  stall_queue();
  submit(batch("small"));
  EXPECT_EQ(settle(), "");
}

TEST_F(Lines, NothingIsPassedOverUntilANodeIsReady) {
  world.set_status("n0", model::NodeStatus::down);
  stall_queue();
  submit(batch("small"));
  EXPECT_EQ(settle(), "");
  add_node("n1", 8192);
  EXPECT_EQ(settle(), "giant to open, small to placing");
}

TEST_F(Lines, AChildReturnsItsSlotToTheOldestThatFits) {
  stall_slot();
  submit_sized("p/huge", too_large);
  EXPECT_EQ(settle(), "");
  submit_child("b");
  submit_child("a");
  EXPECT_EQ(settle(), "p/giant to limit; p/b to open");
  add_node("large", 20'000);
  evaluate("p/giant");
  EXPECT_TRUE(world.live("p/giant").empty());
  EXPECT_EQ(settle(), "");
  end("p/b");
  EXPECT_EQ(settle(), "p/huge to open");
}

TEST_F(Lines, AChildThatIsPlacedMeanwhileKeepsItsSlot) {
  stall_slot();
  submit_child("a");
  step();
  bench.finish_computations();
  bench.wait({});
  ASSERT_EQ(bench.proposed.size(), 1U);
  add_node("large", 20'000);
  bench.apply(state::UpdateEvals{{world.process(*world.evals(model::EvalStatus::blocked).at(0))}, world.now});
  bench.commit();
  EXPECT_EQ(settle(), "");
  EXPECT_EQ(world.live("p/giant").size(), 1U);
}

TEST_F(Lines, NoSlotIsReturnedWhileAServerLacksTheLevel) {
  bench.level = state::level_of_history;
  stall_slot();
  submit_child("a");
  EXPECT_EQ(settle(), "");
  bench.level = state::level_of_admissions;
  step(10s);
  EXPECT_EQ(settle(), "p/giant to limit; p/a to open");
}

TEST_F(Lines, AFailedChildKeepsItsSlotWhileAnotherOfItsTasksRuns) {
  submit_parent(1);
  submit_child("first");
  submit_child("second");
  step();
  place("p/first");
  model::Allocation alloc = *world.live("p/first").at(0);
  alloc.client_status = model::ClientStatus::failed;
  alloc.task_states["server"] = {.state = model::TaskRunState::dead, .failed = true};
  alloc.task_states["cleanup"] = {.state = model::TaskRunState::running};
  bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  EXPECT_EQ(settle(), "");
  bench.apply(state::UpdateNodeStatus{"n0", model::NodeStatus::down, std::nullopt, {}, world.now});
  EXPECT_EQ(settle(), "p/second to open");
}

TEST_F(Lines, ANewLeaderCountsAPurgedChildUntilItsTasksHaveStopped) {
  submit_parent(1);
  submit_child("first");
  step();
  place("p/first");
  const model::Allocation alloc = *world.live("p/first").at(0);
  world.apply(state::DeregisterJob{"default", "p/first", true, std::nullopt, world.now});
  submit_child("second");
  const auto stop = [&] { world.report(alloc.id, model::ClientStatus::complete); };
  expect_decisions<Gates>(world, {{"its task runs", {}, ""}, {"its task has stopped", stop, "p/second to open"}});
}

TEST_F(Lines, AChildThatIsPurgedWhileNoneWaitsKeepsItsSlot) {
  submit_parent(1);
  submit_child("first");
  step();
  place("p/first");
  DutyBench<Gates> next_leader;
  next_leader.world = world;
  next_leader.begin();
  next_leader.apply(state::DeregisterJob{"default", "p/first", true, std::nullopt, world.now});
  model::Job second = batch("p/second");
  second.parent_id = "p";
  const auto eval = core::server::evaluation_of(second, model::EvalTrigger::job_register, bench.now(), world.rng);
  next_leader.apply(state::RegisterJob{second, std::nullopt, eval, world.now});
  next_leader.wait({});
  EXPECT_TRUE(next_leader.proposed.empty());
}

}  // namespace
}  // namespace tests::gates
