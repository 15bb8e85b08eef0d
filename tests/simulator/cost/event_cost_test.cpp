// Heap allocation budgets per simulated event, which catch performance regressions without timing. The clusters are
// smaller versions of those in tests/benchmarks/sim_bench.cpp.
#include <cstdint>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "simulator/run/run.hpp"
#include "tests/benchmarks/sim_scenarios.hpp"
#include "tests/support/allocation_count.hpp"
#include "tests/support/paths.hpp"

namespace simulator {
namespace {

struct EventCost {
  double allocations = 0;
  double bytes = 0;
};

EventCost cost_of_an_event(const std::string& text) {
  const auto scenario = read_scenario(tests::source_dir() + "/scenarios/bench.yaml", text);
  EXPECT_TRUE(scenario.has_value());
  // warm up, so that building the type tables is not counted
  run_once(scenario.value(), {.seed = 1, .stop_at = core::Duration{std::chrono::seconds(6)}});
  const tests::AllocationCount before = tests::allocations_so_far();
  const RunResult result = run_once(scenario.value(), {.seed = 1});
  const tests::AllocationCount used = tests::allocations_so_far() - before;
  EXPECT_EQ(result.verdict, Verdict::held);
  EXPECT_GT(result.events, 5'000U);
  const auto events = static_cast<double>(result.events);
  const EventCost cost{static_cast<double>(used.allocations) / events, static_cast<double>(used.bytes) / events};
  fmt::print("{:.1f} allocations and {:.0f} bytes for each of {} events\n", cost.allocations, cost.bytes,
             result.events);
  return cost;
}

TEST(EventCost, OfAClusterWithClientsIsWithinItsBudget) {
  const EventCost cost = cost_of_an_event(tests::busy_cluster({.clients = 300}));
  EXPECT_LE(cost.allocations, 37);
  EXPECT_LE(cost.bytes, 7'900);
}

TEST(EventCost, OfServersUnderFaultsIsWithinItsBudget) {
  const EventCost cost = cost_of_an_event(tests::fault_laden_servers);
  EXPECT_LE(cost.allocations, 20.5);
  EXPECT_LE(cost.bytes, 4'900);
}

}  // namespace
}  // namespace simulator
