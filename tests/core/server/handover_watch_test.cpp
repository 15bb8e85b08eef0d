// Tests what a new leader does with a migration whose replacement runs beside the old allocation.
#include "core/server/leader/handover_watch.hpp"

#include <gtest/gtest.h>

#include "tests/core/server/decision_table.hpp"

namespace {
using namespace tests;

struct OpenHandover : testing::Test {
  DutyBench<core::server::HandoverWatch> bench;
  World& world = bench.world;
  std::string old_id;
  std::string next_id;

  OpenHandover() {
    model::Node node = make_node("n0");
    node.attributes[model::handover_attribute] = "true";
    world.add(node);
    model::Job job = make_job("web", 1);
    job.task_groups[0].migrate = model::MigrateStrategy{1, "checks", 10s, 5min, true};
    world.run(job);
    old_id = world.live("web").at(0)->id;
    report(old_id, true);
    state::UpdateDesiredTransition stop;
    stop.transitions[old_id].migrate = true;
    world.apply(stop);
    world.process(world.new_eval("web", model::EvalTrigger::alloc_stop));
    next_id = world.state.alloc(old_id)->next_allocation;
    bench.begin();
  }
  void report(const std::string& id, bool healthy) {
    model::Allocation alloc = *world.state.alloc(id);
    alloc.client_status = model::ClientStatus::running;
    alloc.task_states["server"].state = model::TaskRunState::running;
    alloc.task_states["server"].started_at = world.now;
    alloc.deployment_status = model::AllocDeploymentStatus{.healthy = healthy};
    alloc.unhealthy_checks.assign(healthy ? 0 : 1, {"web", "alive"});
    bench.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
    bench.wait(1s);
  }
  void expect_only(const std::string& id) {
    bench.commit();
    for (const auto& eval : world.evals(model::EvalStatus::pending)) world.process(*eval);
    ASSERT_EQ(world.live("web").size(), 1U);
    EXPECT_EQ(world.live("web")[0]->id, id);
    bench.wait(2min);
    EXPECT_TRUE(bench.proposed.empty());
    EXPECT_EQ(bench.duty.deadline(), core::Instant::never());
  }
};

TEST_F(OpenHandover, Decides) {
  const auto evaluated = [&] {
    report(next_id, true);
    world.new_eval("web", model::EvalTrigger::alloc_stop);
  };
  const auto drained = [&] {
    world.apply(state::DrainNode{.node_id = "n0", .drain = model::DrainStrategy{}, .meta = {}});
    report(next_id, false);
  };
  expect_decisions<core::server::HandoverWatch>(
      world, {
                 {"the replacement is starting", {}, ""},
                 {"it is healthy", [&] { report(next_id, true); }, "evaluate web (alloc-stop)"},
                 {"an evaluation will see that", evaluated, ""},
                 {"that evaluation is a minute old",
                  [&] {
                    evaluated();
                    world.now = world.now + 61s;
                  },
                  "evaluate web (alloc-stop)"},
                 {"it is unhealthy", [&] { report(next_id, false); }, "stay 1, evaluate web (alloc-stop)"},
                 {"it is unhealthy, but a drain needs the node", drained, ""},
             });
}

TEST_F(OpenHandover, IsFinishedEvenIfTheFirstProposalFails) {
  report(next_id, true);
  bench.refuse();
  bench.wait(1s);
  expect_only(next_id);
}

TEST_F(OpenHandover, IsCancelledIfTheReplacementIsUnhealthy) {
  report(next_id, false);
  expect_only(old_id);
}

}  // namespace
