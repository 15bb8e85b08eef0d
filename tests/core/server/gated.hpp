// A leader's duty for gates over one node, with jobs that wait.
#pragma once

#include "core/server/leader/gates/gates.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "tests/core/server/decision_table.hpp"

namespace tests::gates {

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

}  // namespace tests::gates
