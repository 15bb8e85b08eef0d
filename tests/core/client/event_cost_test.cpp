// An event for one allocation must cost the same however many others the client has. A visit to an allocation needs no
// heap memory, so this counts instructions.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"
#include "tests/support/instruction_count.hpp"

namespace tests {
namespace {

using namespace core;

// Counts an event that advances one allocation and is announced to all parts, but changes nothing, so that it is quick
// to single-step. The count for garbage collection is due at the same time.
std::optional<std::uint64_t> cost_of_an_event_beside(int others, bool have_ended) {
  client::Config config = Rig::default_config();
  config.state_dir.clear();
  config.gc_max_allocs = 1000;
  Rig rig(config);
  rig.ttl_ = 60min;
  rig.run(30s);
  model::Job job = Rig::job_of({Rig::task("t")}, "batch");
  job.task_groups[0].disconnect.emplace().stop_on_client_after = 24h;
  for (int number = 0; number <= others; ++number) rig.place("a" + std::to_string(number), job);
  rig.run(5s);
  for (int number = 1; have_ended && number <= others; ++number) rig.exit_task("a" + std::to_string(number), "t", 0);
  rig.run(5s);
  EXPECT_EQ(rig.running("a0"), 1);
  EXPECT_EQ(rig.told("a1").client_status, have_ended ? model::ClientStatus::complete : model::ClientStatus::running);

  client::TasksTold request;
  request.alloc_id = "a0";
  request.task = "unknown";
  const client::Event event = request;
  rig.tell(event);
  rig.run(900ms);  // the count is due after a second
  const Now later{rig.now_.instant + 200ms, rig.now_.wall + 200ms};
  return instructions_of([&] {
    world::Effects out;
    std::vector<client::Call> calls;
    client::Effects effects{out, calls};
    rig.client_->handle(later, event, effects);
  });
}

TEST(ClientEventCost, DoesNotGrowWithOtherAllocations) {
  if (!instructions_of([] {})) GTEST_SKIP() << "this machine does not allow single-stepping with ptrace";
  for (const bool have_ended : {false, true}) {
    const auto few = cost_of_an_event_beside(30, have_ended);
    const auto many = cost_of_an_event_beside(300, have_ended);
    ASSERT_TRUE(few && many);
    // Lookups by ID take about three more comparisons each.
    EXPECT_LT(*many, *few * 3 / 2) << (have_ended ? "ended" : "running");
  }
}

}  // namespace
}  // namespace tests
