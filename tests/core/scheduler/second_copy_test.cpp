// Tests whether an allocation on a disconnected node is replaced, for each combination of `disconnect` settings and
// reason for replacement. Preemption and task failure are excluded, because both need a connected node.
#include <functional>

#include <gtest/gtest.h>

#include "tests/core/scheduler/web_job.hpp"

namespace tests::second_copy {
namespace {

/// The job runs on n0, which has stopped sending heartbeats. n1 has free capacity.
struct Stage : WebJob {
  model::Job job = service(1, "a");
  Alloc original;

  explicit Stage(const model::DisconnectStrategy& disconnect) {
    job.task_groups[0].disconnect = disconnect;
    world.add_nodes(1);
    world.run(job);
    report_all_healthy();
    evaluate();
    original = of_release("a").at(0);
    world.add(make_node("n1"));
    set_node("n0", disconnect.stop_on_client_after ? model::NodeStatus::down : model::NodeStatus::disconnected);
  }
  void update() {
    job.task_groups[0].tasks[0].env["RELEASE"] = "b";
    world.run(job);
  }
  bool has_second_copy() const { return world.allocs("web").size() > 1; }
};

const model::DisconnectStrategy without_replacement{.lost_after = 1h, .replace = false};

TEST(SecondCopy, StartsOnlyWhereTheGroupOrAnOperatorAllowsIt) {
  const std::vector<std::function<void(Stage&)>> ways{
      [](Stage& stage) { stage.pass_time(10min); },  // the reschedule delay expires
      [](Stage& stage) { stage.update(); },
      [](Stage& stage) {  // an update that excludes the node
        stage.job.constraints.push_back({"${node.unique.id}", "n1", "="});
        stage.world.run(stage.job);
      },
      [](Stage& stage) {  // an update without a deployment
        stage.job.task_groups[0].update.reset();
        stage.update();
      },
      [](Stage& stage) { stage.wish(stage.original->id, {.force_reschedule = true}); },
      [](Stage& stage) { stage.wish(stage.original->id, {.migrate = true}); },  // alloc stop
      [](Stage& stage) { stage.drain(stage.original, 1h); },
      [](Stage& stage) { stage.pass_time(2h); }};  // the allocation is lost
  // Each string has one character per entry of `ways`. 'S' means that a second copy starts.
  const std::vector<std::pair<model::DisconnectStrategy, std::string>> rules{
      {{.lost_after = 1h}, "SSSS-SSS"}, {without_replacement, "-----SSS"}, {{.stop_on_client_after = 1h}, "-------S"}};
  for (const auto& [disconnect, expected] : rules) {
    std::string outcomes;
    for (const auto& way : ways) {
      Stage stage(disconnect);
      way(stage);
      outcomes += stage.has_second_copy() ? 'S' : '-';
    }
    EXPECT_EQ(outcomes, expected);
  }
}

TEST(SecondCopy, AnUpdateGoesOnWhenTheNodeIsBackOrTheAllocationIsLost) {
  for (const bool returns : {true, false}) {
    Stage stage(without_replacement);
    stage.update();
    EXPECT_EQ(stage.live(), "0:a");
    EXPECT_TRUE(stage.deployment().active());
    if (returns) {
      stage.world.set_status("n0", model::NodeStatus::ready);
      stage.world.report(stage.original->id, model::ClientStatus::running);
      stage.evaluate();
    } else {
      stage.pass_time(2h);
    }
    EXPECT_EQ(stage.live(), "0:b");
    stage.report_all_healthy();
    stage.evaluate();
    EXPECT_EQ(stage.deployment().status, model::DeploymentStatus::successful);
  }
}

}  // namespace
}  // namespace tests::second_copy
