// Tests which waiting jobs pass their gates, and that the leader's lines follow the writes.
#include "tests/core/server/gated.hpp"

namespace tests::gates {
namespace {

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
