// Random histories of jobs, devices and clients never give one device to two allocations.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "tests/core/scheduler/devices/device_world.hpp"

namespace {
using namespace tests;

class DeviceHistory {
 public:
  explicit DeviceHistory(std::uint64_t seed) : rng_(seed) {
    world_.config.preemption = {true, true, true, true};
    for (int node = 0; node < 3; ++node) change_node(node);
  }

  void step() {
    const int job = pick(5);
    switch (pick(6)) {
      case 0:
        return change_node(pick(3));
      case 1:
        return end_an_allocation(job);
      case 2:
        if (world_.state.job("default", id_of(job)) != nullptr)
          schedule(world_.new_eval(id_of(job), model::EvalTrigger::node_update));
        return;
      default:
        return schedule(world_.submit(random_job(job)));
    }
  }

  std::size_t given = 0;
  std::size_t reused = 0;  // from an allocation that the same plan stopped

 private:
  static std::string id_of(int job) { return "job" + std::to_string(job); }
  int pick(int choices) { return static_cast<int>(rng_.between(std::int64_t{0}, std::int64_t{choices} - 1)); }

  void change_node(int number) {
    model::Node node = node_with("n" + std::to_string(number), {gpus("T4", {"a", "b", "c"}), gpus("A100", {"x", "y"})});
    for (model::NodeDeviceGroup& group : node.node_resources.devices) {
      if (rng_.chance(0.1)) group.instances.pop_back();
      for (model::NodeDevice& device : group.instances) device.healthy = rng_.chance(0.85);
    }
    world_.add(node);
  }

  void end_an_allocation(int job) {
    for (const auto& alloc : world_.allocs(id_of(job)))
      if (!alloc->client_terminal() && rng_.chance(alloc->server_terminal() ? 0.9 : 0.2))
        world_.report(alloc->id, model::ClientStatus::complete);
  }

  model::Job random_job(int number) {
    model::Job job = make_job(id_of(number), 1 + pick(3));
    job.type = std::array{"service", "service", "batch", "system", "sysbatch"}.at(static_cast<std::size_t>(number));
    if (job.type.starts_with("sys")) job.task_groups[0].count = 1;
    job.priority = 20 + 20 * pick(3);
    if (const auto stored = world_.state.job("default", job.id); stored != nullptr && rng_.chance(0.4))
      return requesting(job, stored->task_groups[0].tasks[0].resources->devices);
    std::vector<model::RequestedDevice> devices(static_cast<std::size_t>(1 + pick(2)));
    for (model::RequestedDevice& device : devices) {
      device.name = rng_.chance(0.7) ? "gpu" : "nvidia/gpu/A100";
      device.count = rng_.chance(0.7) ? 1 : 2;
      if (rng_.chance(0.2)) device.constraints.push_back({"${device.ids}", "a,b,y", "set_contains_any"});
    }
    return requesting(job, devices);
  }

  // Judges the plan before the applier sees it, so that the applier cannot hide a fault of the scheduler.
  void schedule(const model::Evaluation& eval) {
    const model::Plan plan = world_.plan(eval).plan;
    std::set<std::string> stopped;
    for (const model::AllocStop& stop : plan.stops) stopped.insert(stop.alloc_id);
    std::set<std::string> held;
    std::set<std::string> released;
    for (int job = 0; job < 5; ++job)
      for (const auto& alloc : world_.allocs(id_of(job)))
        for (const std::string& id : alloc->client_terminal() ? std::vector<std::string>() : device_ids(*alloc))
          (stopped.contains(alloc->id) ? released : held).insert(alloc->node_id + id);
    for (const model::Allocation& placed : plan.placements) {
      if (const auto stored = world_.state.alloc(placed.id))
        EXPECT_EQ(device_ids(placed), device_ids(*stored));
      else
        check_new(placed, *plan.job, held, released);
    }
    EXPECT_EQ(scheduler::evaluate_plan(world_.state, plan).rejected_nodes, std::vector<std::string>());
    world_.process(eval);
  }

  void check_new(const model::Allocation& placed, const model::Job& job, std::set<std::string>& held,
                 const std::set<std::string>& released) {
    const auto& blocks = (placed.job != nullptr ? *placed.job : job).task_groups[0].tasks[0].resources->devices;
    const auto& got = placed.allocated_resources.tasks.at("server").devices;
    ASSERT_EQ(got.size(), blocks.size());
    for (std::size_t i = 0; i < got.size(); ++i) {
      EXPECT_EQ(got[i].device_ids.size(), blocks[i].count);
      EXPECT_TRUE(blocks[i].name == "gpu" || got[i].name == "A100");
      for (const std::string& id : got[i].device_ids) {
        EXPECT_TRUE(blocks[i].constraints.empty() || std::string_view("aby").contains(id));
        EXPECT_TRUE(held.insert(placed.node_id + id).second) << placed.name << " got " << id;
        ++given;
        reused += released.count(placed.node_id + id);
      }
    }
  }

  core::Rng rng_;
  World world_;
};

TEST(DeviceHistories, NeverGiveADeviceTwice) {
  std::size_t given = 0;
  std::size_t reused = 0;
  for (std::uint64_t seed = 1; seed <= 50 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    DeviceHistory history(seed);
    for (int step = 0; step < 40 && !HasFailure(); ++step) history.step();
    given += history.given;
    reused += history.reused;
  }
  EXPECT_GT(given, 600U);
  EXPECT_GT(reused, 150U);
}

}  // namespace
