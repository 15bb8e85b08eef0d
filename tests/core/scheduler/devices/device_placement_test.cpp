// Devices in placements, updates, preemption and the plan applier.
#include <gtest/gtest.h>

#include "core/scheduler/rebalance.hpp"
#include "tests/core/scheduler/devices/device_world.hpp"
#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;
using Counts = std::map<std::string, std::int32_t>;

const model::Constraint large{"${device.attr.memory}", "40 GiB", ">="};

struct Devices : testing::Test, WebJob {
  void add_node(std::vector<model::NodeDeviceGroup> groups, const std::string& id = "n1") {
    world.add(node_with(id, std::move(groups)));
  }
  void set_health(const std::string& id, bool healthy) {
    model::Node node = *world.state.node("n1");
    for (model::NodeDeviceGroup& group : node.node_resources.devices)
      for (model::NodeDevice& device : group.instances)
        if (device.id == id) device.healthy = healthy;
    world.add(node);
  }
  model::AllocMetric failure_of(const model::Job& job) { return world.run(job).failed_tg_allocs.at("web"); }
  std::string devices(const std::string& job_id = "web") const { return devices_of(world, job_id); }
  std::string rejection_of(const model::Plan& plan) const {
    std::vector<scheduler::Rejection> rejections;
    scheduler::evaluate_plan(world.state, plan, &rejections);
    return rejections.empty() ? "" : rejections.front().reason;
  }
  static model::Job with_priority(model::Job job, std::int32_t priority) {
    job.priority = priority;
    return job;
  }
};

TEST_F(Devices, EveryJobTypeGetsHealthyUnusedDevices) {
  add_node({gpus("T4", {"a", "b", "c", "d", "e", "f"})});
  set_health("b", false);
  for (const auto& [type, device] : {std::pair{"service", "a"}, {"batch", "c"}, {"system", "d"}, {"sysbatch", "e"}}) {
    model::Job job = gpu_job(type, 1);
    job.type = type;
    world.run(job);
    EXPECT_EQ(devices(type), device);
  }
  EXPECT_EQ(failure_of(gpu_job("web", 2)).dimension_exhausted, (Counts{{"devices: no devices match request", 1}}));
  EXPECT_EQ(devices(), "f");
}

TEST_F(Devices, NodesThatCouldNeverServeTheGroupAreFiltered) {
  add_node({gpus("T4", {"a", "b"}), gpus("A100", {"c"})});
  add_node({}, "n2");
  set_health("a", false);
  EXPECT_EQ(failure_of(gpu_job("web", 1, 2)).constraint_filtered, (Counts{{"missing devices", 2}}));
  EXPECT_EQ(failure_of(gpu_job("huge", 1, ~std::uint64_t{0})).nodes_filtered, 2);
  EXPECT_EQ(failure_of(gpu_job("none", 1, 0)).dimension_exhausted,
            (Counts{{"devices: invalid request of zero devices", 1}}));
}

TEST_F(Devices, AGeneralRequestLeavesToASpecificOneWhatItNeeds) {
  add_node({gpus("A100", {"big"}, 80), gpus("T4", {"a", "b"})});
  model::Job job = requesting(make_job("web", 1), {{"gpu"}, {"gpu", 1, {{"${device.ids}", "a", "set_contains"}}}});
  model::Task second = job.task_groups[0].tasks[0];
  second.name = "trainer";
  second.resources->devices = {{"nvidia/gpu", 1, {large}}};
  job.task_groups[0].tasks.push_back(second);
  world.run(job);
  EXPECT_EQ(device_ids(*world.live("web").at(0)), (std::vector<std::string>{"b", "a", "big"}));
}

TEST_F(Devices, AffinitiesChooseTheNodeTheGroupAndTheDevice) {
  for (int i = 0; i < 30; ++i) add_node({gpus("T4", {"a"})}, "small" + std::to_string(i));
  add_node({gpus("T4", {"a"}), gpus("A100", {"x", "y"}, 80)});
  world.run(requesting(make_job("web", 1), {{"gpu",
                                             1,
                                             {},
                                             {{large.l_target, large.r_target, large.operand, 60},
                                              {"${device.ids}", "y", "set_contains", 20},
                                              {"${device.model}", "T4", "=", -20}}}}));
  EXPECT_EQ(devices(), "y");
  const auto& scores = world.live("web").at(0)->metrics->score_meta_data;
  EXPECT_DOUBLE_EQ(scores.at(0).scores.at("devices"), 0.8);
  EXPECT_DOUBLE_EQ(scores.at(1).scores.at("devices"), -0.2);
  world.run(gpu_job("plain", 1));
  EXPECT_FALSE(world.live("plain").at(0)->metrics->score_meta_data.at(0).scores.contains("devices"));
}

TEST_F(Devices, ADeviceIsOneDeviceIfListedTwiceOrRenamed) {
  add_node({gpus("T4", {"a", "a"}), gpus("A100", {"a"})});
  world.run(gpu_job("web", 3));
  EXPECT_EQ(devices(), "a");
  add_node({gpus("Tesla T4", {"a"})});
  evaluate();
  EXPECT_EQ(devices(), "a");
}

TEST_F(Devices, AStoppingAllocationHoldsItsDevice) {
  add_node({gpus("T4", {"a"})});
  world.run(gpu_job("old", 1));
  const Alloc old = world.live("old").at(0);
  world.run(gpu_job("old", 0));
  EXPECT_EQ(failure_of(gpu_job("web", 1)).nodes_exhausted, 1);
  world.report(old->id, model::ClientStatus::complete);
  evaluate();
  EXPECT_EQ(devices(), "a");
}

TEST_F(Devices, AnUpdateInPlaceKeepsDevicesThatAreUnhealthyOrGone) {
  for (const std::string type : {"service", "system"}) {
    add_node({gpus("T4", {type})});
    model::Job job = gpu_job(type, 1);
    job.type = type;
    world.run(job);
    const std::string id = world.live(type).at(0)->id;
    for (const bool is_gone : {false, true}) {
      is_gone ? add_node({}) : set_health(type, false);
      world.process(world.new_eval(type, model::EvalTrigger::node_update));
      job.priority += 1;
      world.run(job);
      ASSERT_EQ(devices(type), type);
      EXPECT_EQ(world.live(type)[0]->id, id);
      EXPECT_EQ(world.live(type)[0]->job->priority, job.priority);
    }
  }
}

TEST_F(Devices, ADestructiveUpdateReusesTheDevicesOfWhatItReplaces) {
  add_node({gpus("T4", {"a", "b"})});
  deploy(requesting(service(2, "1"), {{"gpu"}}));
  deploy(requesting(service(2, "2"), {{"gpu"}}));
  EXPECT_EQ(live(), "0:2 1:2");
  EXPECT_EQ(devices(), "a b");
  // A changed block is destructive. If it fits nowhere, the old allocations go on.
  EXPECT_EQ(failure_of(requesting(service(2, "2"), {{"gpu", 1, {large}}})).nodes_filtered, 1);
  EXPECT_EQ(devices(), "a b");
}

TEST_F(Devices, ACanaryNeedsADeviceOfItsOwn) {
  add_node({gpus("T4", {"a"})});
  deploy(requesting(service(1, "1", 1, 1), {{"gpu"}}));
  EXPECT_EQ(failure_of(requesting(service(1, "2", 1, 1), {{"gpu"}})).nodes_exhausted, 1);
  add_node({gpus("T4", {"a", "b"})});
  evaluate();
  EXPECT_EQ(live(), "0:1 0:2");
  EXPECT_EQ(devices(), "a b");
}

TEST_F(Devices, StartBeforeStopOverlapsOnlyWithASpareDevice) {
  for (const bool has_spare : {false, true}) {
    world = {};
    add_node({has_spare ? gpus("T4", {"a", "b"}) : gpus("T4", {"a"})});
    model::Job job = requesting(service(1, "1"), {{"gpu"}});
    job.task_groups[0].update->start_before_stop = true;
    deploy(job);
    model::Allocation old = *world.live("web").at(0);
    old.task_states["server"].started_at = world.now;
    world.apply(state::UpdateAllocsFromClient{{old}, {}, world.now});
    job.task_groups[0].tasks[0].env["RELEASE"] = "2";
    world.run(job);
    EXPECT_EQ(of_release("2").at(0)->handover.value().overlaps(), has_spare);
    EXPECT_EQ(devices(), has_spare ? "a b" : "a a");
    EXPECT_EQ(failure_of(gpu_job("other", 1)).nodes_exhausted, 1);
  }
}

TEST_F(Devices, ADrainMovesOnlyToAFreeDevice) {
  add_node({gpus("T4", {"a"})});
  deploy(requesting(service(1, "1"), {{"gpu"}}));
  add_node({gpus("T4", {"b"})}, "n2");
  world.run(gpu_job("other", 1));
  drain(world.live("web").at(0), 1h);
  EXPECT_EQ(devices(), "a");
  world.report(world.live("other").at(0)->id, model::ClientStatus::complete);
  evaluate();
  EXPECT_EQ(devices(), "b");
}

TEST_F(Devices, AnAllocationOnASilentNodeKeepsItsDevice) {
  add_node({gpus("T4", {"a"})});
  deploy(requesting(service(1, "1"), {{"gpu"}}));
  set_node("n1", model::NodeStatus::down);
  ASSERT_EQ(world.live("web").at(0)->client_status, model::ClientStatus::unknown);
  world.set_status("n1", model::NodeStatus::ready);
  EXPECT_EQ(failure_of(gpu_job("other", 1)).nodes_exhausted, 1);
}

TEST_F(Devices, ARebalanceMovesOnlyToFreeDevices) {
  add_node({gpus("T4", {"a", "b", "c", "d"})});
  model::Job job = requesting(service(4, "1"), {{"gpu"}});
  job.spreads.push_back({"${node.unique.id}", 100, {}});
  deploy(job);
  add_node({gpus("T4", {"x"})}, "n2");
  add_node({}, "n3");
  core::base::Budget budget({scheduler::max_rebalance_steps, 1 << 20});
  const std::vector jobs{world.state.job("default", "web")};
  const scheduler::RebalancePlan plan = scheduler::plan_rebalance(world.state, jobs, budget);
  ASSERT_EQ(plan.moves.size(), 1U);
  EXPECT_EQ(plan.moves[0].to_node_id, "n2");
}

TEST_F(Devices, PreemptionEvictsOnlyTheHoldersThatAreInTheWay) {
  world.config.preemption.service_scheduler_enabled = true;
  add_node({gpus("T4", {"a", "b", "c", "d"}), gpus("A100", {"big"}, 80)});
  world.run(with_priority(make_job("cpu", 1), 5));
  world.run(with_priority(requesting(make_job("other-model", 1), {{"nvidia/gpu/A100"}}), 5));
  world.run(with_priority(gpu_job("singles", 2), 20));
  world.run(with_priority(gpu_job("pair", 1, 2), 20));
  world.run(gpu_job("web", 1, 2));
  EXPECT_EQ(devices(), "c d");
  EXPECT_EQ(devices("singles") + " " + devices("other-model"), "a b big");
  EXPECT_EQ(world.live("cpu").size(), 1U);
  // Evicting cannot help, so nothing is evicted.
  EXPECT_EQ(failure_of(gpu_job("three", 1, 3)).dimension_exhausted, (Counts{{"devices: no devices match request", 1}}));
  EXPECT_EQ(devices("singles"), "a b");
}

TEST_F(Devices, ABlockedEvaluationIgnoresClassesWithoutTheDevices) {
  for (const auto& [id, computed_class] : {std::pair{"n1", "gpu"}, {"n2", "gpu"}, {"n3", "cpu"}}) {
    model::Node node = make_node(id);
    node.computed_class = computed_class;
    if (node.id == "n2") node.node_resources.devices = {gpus("T4", {"a"})};
    world.add(node);
  }
  const model::Evaluation eval = world.run(gpu_job("web", 2));
  EXPECT_EQ(devices(), "a");
  EXPECT_EQ(world.state.eval(eval.blocked_eval)->class_eligibility,
            (std::map<std::string, bool>{{"cpu", false}, {"gpu", true}}));
}

TEST_F(Devices, TheApplierRefusesADeviceThatIsTakenOrHasFailed) {
  add_node({gpus("T4", {"a", "b"})});
  const model::Plan late = world.plan(world.submit(gpu_job("late", 1))).plan;
  model::Plan twice = world.plan(world.submit(gpu_job("twice", 2))).plan;
  EXPECT_EQ(rejection_of(twice), "");
  twice.placements.at(1).allocated_resources = twice.placements[0].allocated_resources;
  EXPECT_EQ(rejection_of(twice), "device oversubscribed");
  set_health("a", false);
  EXPECT_EQ(rejection_of(late), "device is missing or unhealthy");
  set_health("a", true);
  world.run(gpu_job("web", 1));
  EXPECT_EQ(rejection_of(late), "device oversubscribed");
  world.run(gpu_job("web", 0));
  EXPECT_EQ(rejection_of(late), "device oversubscribed");
  world.report(world.allocs("web").at(0)->id, model::ClientStatus::complete);
  EXPECT_EQ(rejection_of(late), "");
}

}  // namespace
