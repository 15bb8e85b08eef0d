// Tests which waiting jobs pass their gates, and that the leader's lines follow the writes.
#include "core/server/leader/gates/gates.hpp"

#include "core/server/leader/scheduling/evaluations.hpp"
#include "tests/core/server/decision_table.hpp"

namespace tests::gates {
namespace {

using core::server::Gates;

struct Gated : testing::Test {
  DutyBench<Gates> bench;
  World& world = bench.world;
  Gated() {
    world.state.raise_level({state::level_of_history, ""});
    model::Node node = make_node("n0");
    node.node_pool = "batch";
    world.add(node);
  }

  static model::Job batch(const std::string& id) {
    model::Job job = make_job(id, 1);
    job.type = job.node_pool = "batch";
    return job;
  }
  void submit(const model::Job& job) {
    const auto eval = core::server::evaluation_of(job, model::EvalTrigger::job_register, bench.now(), world.rng);
    EXPECT_EQ(bench.apply(state::RegisterJob{job, std::nullopt, eval, world.now}), "");
  }
  void submit_after(const std::string& id, const std::string& other, const std::string& status = "jobComplete") {
    model::Job job = batch(id);
    job.dependencies = model::JobDependencies{1h, {{other, status}}};
    submit(job);
  }
  void submit_parent(std::int32_t max_concurrent) {
    model::Job job = batch("p");
    job.parameterized_job.emplace().max_concurrent = max_concurrent;
    bench.apply(state::RegisterJob{job, std::nullopt, std::nullopt, world.now});
  }
  void submit_child(const std::string& name) {
    model::Job job = batch("p/" + name);
    job.parent_id = "p";
    submit(job);
  }
  void set_queue(std::optional<model::BatchQueueConfig> queue) {
    model::NodePool pool;
    pool.name = "batch";
    pool.batch_queue_config = std::move(queue);
    EXPECT_EQ(bench.apply(state::PutNodePool{pool, world.now}), "");
  }
  void place(const std::string& id) {
    for (const auto& eval : world.evals(model::EvalStatus::pending))
      if (eval->job_id == id) world.process(*eval);
  }
  void end(const std::string& id, model::ClientStatus status = model::ClientStatus::complete) {
    place(id);
    model::Allocation alloc = *world.live(id).at(0);
    alloc.client_status = status;
    alloc.task_states["server"] = {.state = model::TaskRunState::dead, .failed = status == model::ClientStatus::failed};
    bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
  }
  void hold(const std::string& id, bool held) {
    EXPECT_EQ(bench.apply(state::HoldJob{.namespace_ = "default", .job_id = id, .held = held, .time = world.now}), "");
  }
  /// Lets the leader decide once, and returns what it has done.
  std::string step(core::Duration after = {}) {
    bench.wait(after);
    core::server::Decision all;
    for (const auto& [command, proposal] : bench.proposed) all.commands.push_back(command);
    bench.commit();
    return words_of(all);
  }
};

TEST_F(Gated, DecidesDependencies) {
  submit(batch("first"));
  submit_after("next", "first");
  const auto stop = [&] { world.apply(state::DeregisterJob{"default", "first", false, std::nullopt, world.now}); };
  expect_decisions<Gates>(world,
                          {
                              {"the other job has not finished", {}, ""},
                              {"it has succeeded", [&] { end("first"); }, "next to open"},
                              {"it has failed", [&] { end("first", model::ClientStatus::failed); }, "next to failed"},
                              {"the timeout has passed", [&] { world.now = world.now + 1h; }, "next to failed"},
                              {"the waiting job is held",
                               [&] {
                                 hold("next", true);
                                 end("first");
                               },
                               ""},
                              {"two jobs wait, and the older goes first",
                               [&] {
                                 submit_after("also", "first");
                                 end("first");
                               },
                               "next to open; also to open"},
                              {"a job waits for one that is stopped to run",
                               [&] {
                                 stop();
                                 submit_after("also", "first", "jobRunning");
                                 hold("next", true);
                               },
                               "also to failed"},
                          });
}

TEST_F(Gated, DecidesSlots) {
  submit_parent(2);
  for (const char* const name : {"c", "b", "a"}) submit_child(name);
  expect_decisions<Gates>(world, {{"all slots are free", {}, "p/c to open, p/b to open"}});
  step();
  expect_decisions<Gates>(world,
                          {
                              {"all slots are taken", {}, ""},
                              {"a child has ended", [&] { end("p/b"); }, "p/a to open"},
                              {"the limit is raised", [&] { submit_parent(3); }, "p/a to open"},
                              {"a stopped child still runs",
                               [&] {
                                 place("p/b");
                                 world.apply(state::DeregisterJob{"default", "p/b", false, std::nullopt, world.now});
                               },
                               ""},
                          });
}

TEST_F(Gated, DecidesAQueue) {
  set_queue(model::BatchQueueConfig{.constraint_timeout = 1min, .fifo = model::FifoQueue{}});
  model::Job nowhere = batch("b");
  nowhere.constraints = {{"${attr.kernel.name}", "plan9", "="}};
  submit(nowhere);
  submit(batch("a"));
  const model::BatchQueueConfig dynamic{.dynamic_priority = model::DynamicPriority{.calc_interval = 1min}};
  expect_decisions<Gates>(
      world, {
                 {"nothing is being placed", {}, "b to placing"},
                 {"the priorities are dynamic", [&] { set_queue(dynamic); }, "count the shares of a queue"},
                 {"the queue is removed", [&] { set_queue({}); }, "b to open; a to open"},
             });
  bench.begin();
  step();
  expect_decisions<Gates>(world, {
                                     {"the first job has not been evaluated", {}, ""},
                                     {"no node qualifies", [&] { place("b"); }, ""},
                                     {"no node has qualified in time",
                                      [&] {
                                        place("b");
                                        world.now = world.now + 1min;
                                      },
                                      "b to open, a to placing"},
                                 });
}

TEST_F(Gated, AnEndedChildPassesItsSlotOnOnce) {
  submit_parent(1);
  for (const char* const name : {"c", "b", "a"}) submit_child(name);
  EXPECT_EQ(step(), "p/c to open");
  EXPECT_EQ(step(), "");
  end("p/c");
  bench.wait({});
  bench.refuse();
  EXPECT_EQ(step(1s), "p/b to open");
  EXPECT_EQ(step(1s), "");
}

TEST_F(Gated, TheOnlyWaitingJobGoesOnWhenItIsReleased) {
  submit(batch("first"));
  submit_after("next", "first");
  hold("next", true);
  end("first");
  EXPECT_EQ(step(), "");
  hold("next", false);
  EXPECT_EQ(step(), "next to open");
}

TEST_F(Gated, ADependencyTimesOutWithoutAWrite) {
  submit_after("next", "first");
  EXPECT_EQ(step(), "");
  EXPECT_EQ(step(1h), "next to failed");
  step();
  EXPECT_EQ(bench.duty.deadline(), core::Instant::never());
}

TEST_F(Gated, ADynamicQueueReleasesAJobAfterItsRecount) {
  set_queue(model::BatchQueueConfig{.dynamic_priority = model::DynamicPriority{.calc_interval = 1min}});
  submit(batch("a"));
  EXPECT_EQ(step(), "");
  bench.finish_computations();
  EXPECT_EQ(step(), "a to placing");
}

}  // namespace
}  // namespace tests::gates
