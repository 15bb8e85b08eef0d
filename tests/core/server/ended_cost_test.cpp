// A server's work does not grow with the number of dead jobs or unrelated nodes.
#include <algorithm>

#include <gtest/gtest.h>

#include "core/server/leader/garbage.hpp"
#include "core/server/leader/launches.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/scheduling/owed_evaluations.hpp"
#include "core/server/leader/scheduling/scheduling.hpp"
#include "core/server/requests/alloc_waits.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace tests::ended_cost {
namespace {

namespace server = core::server;

constexpr int ended_jobs = 60;

/// Returns a world with jobs that ended ten minutes apart: batch and sysbatch jobs (some with two versions), stopped
/// services, and services without allocations.
World with_ended_jobs() {
  World world;
  world.add_nodes(1);
  for (int i = 0; i < ended_jobs; ++i) {
    world.now = world.now + 10min;
    model::Job job = make_job("job-" + std::to_string(i), i % 5 == 4 ? 0 : 1);
    job.type = i % 5 < 2 ? "batch" : i % 5 == 2 ? "sysbatch" : "service";
    job.submit_time = world.now.unix_ns;
    for (int version = 0; version < (i % 5 == 1 ? 2 : 1); ++version) {
      job.task_groups[0].tasks[0].user = std::to_string(version);
      world.run(job);
      const auto placed = world.live(job.id);
      if (i % 5 == 3) {
        world.apply(state::DeregisterJob{"default", job.id, false, std::nullopt, world.now});
        world.process(world.new_eval(job.id, model::EvalTrigger::job_deregister));
      }
      for (const auto& alloc : placed) world.report(alloc->id, model::ClientStatus::complete);
    }
  }
  world.state = world.state.with_dead_jobs_cold(true);
  return world;
}

std::size_t hot_rows(const state::State& state) {
  std::size_t rows = 0;
  const auto count = [&](const auto&) { return ++rows, true; };
  state.hot_jobs("*", "", count);
  state.hot_evals(count);
  state.hot_allocs(count);
  return rows;
}

TEST(EndedCost, NodesEvaluationsPlansAndCollectionsReadNoEndedRow) {
  World world = with_ended_jobs();
  ASSERT_EQ(hot_rows(world.state), 0U);
  const model::Evaluation eval = world.submit(make_job("web", 2));
  const scheduler::Scheduled scheduled = world.plan(eval);
  EXPECT_EQ(scheduler::evaluate_plan(world.state, scheduled.plan).placements.size(), 2U);
  server::evaluations_of_node(world.state, *world.state.node("n0"), model::EvalTrigger::node_update, {{}, world.now},
                              world.rng);
  const server::GarbageConfig patient{.jobs = 24h, .evals = 24h};
  EXPECT_EQ(server::size_of(server::garbage_of(world.state, world.now, patient)), 0U);
  EXPECT_EQ(world.state.rows_unpacked(), 0U);
}

template <class Duty>
std::size_t rows_read_by_a_new_leader(const World& world) {
  DutyBench<Duty> bench;
  bench.world = world;
  bench.begin();
  return bench.world.state.rows_unpacked();
}

TEST(EndedCost, ANewLeaderReadsNoEndedRow) {
  const World world = with_ended_jobs();
  EXPECT_EQ(rows_read_by_a_new_leader<server::Scheduling>(world), 0U);
  EXPECT_EQ(rows_read_by_a_new_leader<server::OwedEvaluations>(world), 0U);
  EXPECT_EQ(rows_read_by_a_new_leader<server::Launches>(world), 0U);
}

std::vector<std::string> sorted_ids(const state::DeleteEvals& garbage) {
  std::vector<std::string> out = garbage.eval_ids;
  out.insert(out.end(), garbage.alloc_ids.begin(), garbage.alloc_ids.end());
  for (const state::JobName& job : garbage.jobs) out.push_back(job.job_id);
  std::ranges::sort(out);
  return out;
}

TEST(EndedCost, CollectionTakesTheSameFromColdJobsAndReadsLittleElse) {
  for (const server::GarbageConfig& config :
       {server::GarbageConfig{}, server::GarbageConfig{.jobs = 30h, .evals = 7h, .batch_evals = 2h}}) {
    World world = with_ended_jobs();
    while (world.state.eval_count() > 0) {
      const state::DeleteEvals garbage = server::garbage_of(world.state, world.now, config);
      const state::DeleteEvals of_hot = server::garbage_of(world.state.with_dead_jobs_cold(false), world.now, config);
      ASSERT_EQ(sorted_ids(garbage), sorted_ids(of_hot));
      EXPECT_LE(world.state.rows_unpacked(), 6 * server::size_of(garbage));
      world.apply(garbage);
      world.state = world.state.with_dead_jobs_cold(true);
      world.now = world.now + 50min;
    }
  }
}

// A rack that loses its network closes all of its connections at once.
TEST(AllocWaits, ALostConnectionCostsOnlyItsOwnCalls) {
  constexpr std::uint64_t nodes = 1000;
  server::AllocWaits waits;
  const auto wait_on = [](std::uint64_t connection, std::uint64_t until) {
    return server::AllocWaits::Wait{{{connection}, {1}, core::wire::rpc::NodeAllocsWanted{}},
                                    {static_cast<std::int64_t>(until)}};
  };
  for (std::uint64_t i = 1; i <= nodes; ++i) waits.add("n" + std::to_string(i), wait_on(i, i));
  waits.add("n1", wait_on(nodes + 1, 1));
  std::size_t looked_at = 0;
  for (std::uint64_t i = 1; i <= nodes; ++i) looked_at += waits.forget({i});
  EXPECT_EQ(looked_at, nodes + 1);
  EXPECT_EQ(waits.nodes(), std::vector<std::string>{"n1"});
  EXPECT_EQ(waits.deadline(), core::Instant{1});
  waits.forget({nodes + 1});
  EXPECT_EQ(waits.deadline(), core::Instant::never());
}

}  // namespace
}  // namespace tests::ended_cost
