// How long one evaluation takes, for 1,200 allocations on 5,000 nodes. The budgets are in
// docs/internals/performance.md.
#include <benchmark/benchmark.h>

#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;

constexpr int nodes = 5000;
constexpr int count = 1200;

/// 5,000 nodes of 20 classes in 10 racks and 2 datacenters, with `filled` allocations of another job.
World cluster(int filled) {
  World world;
  for (int i = 0; i < nodes; ++i) {
    auto node = make_node(world.rng.uuid());
    node.computed_class = "v1:" + std::to_string(i % 20);
    node.datacenter = i % 2 == 0 ? "dc1" : "dc2";
    node.meta["rack"] = "r" + std::to_string(i % 10);
    world.add(node);
  }
  if (filled > 0) {
    auto filler = make_job("filler", filled);
    filler.datacenters = {"*"};
    world.run(filler);
  }
  return world;
}

model::Job wide_job() {
  auto job = make_job("web", count);
  job.datacenters = {"*"};
  job.constraints.push_back({"${attr.kernel.name}", "linux", "="});
  return job;
}

void place(benchmark::State& state, const World& world, const model::Evaluation& eval) {
  for (auto _ : state) {
    const auto scheduled = scheduler::plan(world.state, eval, core::Rng{1}, world.now, {});
    if (scheduled.plan.placements.size() != count) state.SkipWithError("not all were placed");
    benchmark::DoNotOptimize(scheduled);
  }
  state.counters["placements/s"] = benchmark::Counter(count, benchmark::Counter::kIsIterationInvariantRate);
}

void BM_Service(benchmark::State& state) {
  World world = cluster(static_cast<int>(state.range(0)));
  place(state, world, world.submit(wide_job()));
}
BENCHMARK(BM_Service)->Arg(0)->Arg(10'000)->Unit(benchmark::kMillisecond);

void BM_ServiceWithSpread(benchmark::State& state) {
  World world = cluster(0);
  auto job = wide_job();
  model::Spread spread;
  spread.attribute = "${meta.rack}";
  if (state.range(0) != 0) spread.spread_target = {{"r1", 40}, {"r2", 30}};
  job.spreads.push_back(spread);
  place(state, world, world.submit(job));
}
BENCHMARK(BM_ServiceWithSpread)->ArgName("targets")->Arg(0)->Arg(1)->Unit(benchmark::kMillisecond);

void BM_ServiceWithPorts(benchmark::State& state) {
  World world = cluster(0);
  auto job = wide_job();
  model::NetworkResource network;
  network.dynamic_ports.push_back({"http", 0, 0, ""});
  job.task_groups[0].networks.push_back(network);
  place(state, world, world.submit(job));
}
BENCHMARK(BM_ServiceWithPorts)->Unit(benchmark::kMillisecond);

/// The cluster and the job that Nomad's own benchmark of its scheduler has (BenchmarkServiceScheduler, 50 racks): the
/// job may use half of the racks, and two of its allocations fill a node.
void BM_AsNomadMeasures(benchmark::State& state) {
  constexpr int racks = 50;
  World world;
  for (int i = 0; i < nodes; ++i) {
    auto node = make_node(world.rng.uuid());
    const std::string rack = "r" + std::to_string(i % racks);
    node.computed_class = "v1:" + rack;
    node.datacenter = i % 2 == 0 ? "dc-1" : "dc-2";
    node.meta["rack"] = rack;
    node.node_resources.cpu.cpu_shares = 14'000;
    node.node_resources.memory.memory_mb = 32'000;
    world.add(node);
  }
  auto job = make_job("web", count);
  job.datacenters = {"dc-1", "dc-2"};
  std::string allowed;
  for (int rack = 0; rack < racks / 2; ++rack) allowed += (rack == 0 ? "r" : ",r") + std::to_string(rack);
  job.constraints.push_back({"${meta.rack}", allowed, "set_contains_any"});
  job.task_groups[0].tasks[0].resources->cpu = 6000;
  job.task_groups[0].tasks[0].resources->memory_mb = 6000;
  if (state.range(0) != 0) job.spreads.push_back({.attribute = "${meta.rack}", .weight = 50, .spread_target = {}});
  place(state, world, world.submit(job));
}
BENCHMARK(BM_AsNomadMeasures)->ArgName("spread")->Arg(0)->Arg(1)->Unit(benchmark::kMillisecond);

/// One allocation, with a new view of the nodes or with the one that a leader keeps.
void BM_SmallJob(benchmark::State& state) {
  World world = cluster(0);
  const model::Evaluation eval = world.submit(make_job("small", 1));
  scheduler::NodeView nodes_seen;
  for (auto _ : state) {
    if (state.range(0) == 0) nodes_seen = {};
    const auto scheduled = scheduler::plan(world.state, eval, core::Rng{1}, world.now, {}, nodes_seen);
    if (scheduled.plan.placements.size() != 1) state.SkipWithError("it was not placed");
    benchmark::DoNotOptimize(scheduled);
  }
}
BENCHMARK(BM_SmallJob)->ArgName("kept")->Arg(0)->Arg(1)->Unit(benchmark::kMillisecond);

void BM_EvaluatePlan(benchmark::State& state) {
  World world = cluster(10'000);
  const auto plan = world.plan(world.submit(wide_job())).plan;
  for (auto _ : state) benchmark::DoNotOptimize(scheduler::evaluate_plan(world.state, plan));
}
BENCHMARK(BM_EvaluatePlan)->Unit(benchmark::kMillisecond);

}  // namespace
