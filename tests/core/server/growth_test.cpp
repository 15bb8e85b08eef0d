// What a leader does on the event loop costs the same with ten times as many rows. A visit to a row needs no heap
// memory, so these tests count instructions.
#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <boost/mp11.hpp>

#include "core/keyring/root_keys.hpp"
#include "core/server/leader/collection.hpp"
#include "core/server/leader/deployments.hpp"
#include "core/server/leader/drains.hpp"
#include "core/server/leader/garbage.hpp"
#include "core/server/leader/handover_watch.hpp"
#include "core/server/leader/launches.hpp"
#include "core/server/leader/nodes.hpp"
#include "core/server/leader/one_off_jobs.hpp"
#include "core/server/leader/rolling_restarts.hpp"
#include "core/server/leader/scheduling/owed_evaluations.hpp"
#include "tests/core/server/duty_bench.hpp"
#include "tests/support/instruction_count.hpp"

namespace tests::growth {
namespace {

namespace server = core::server;

/// Adds a job with a deployment, and with `count` allocations on one node.
void add_job(World& world, const std::string& id, int count, model::DeploymentStatus status,
             const std::string& node = "n0") {
  const model::Evaluation eval = world.submit(make_job(id, count));
  state::ApplyPlanResult plan{.eval_id = eval.id, .job = world.state.job("default", id), .time = world.now};
  model::Deployment deployment;
  deployment.id = world.rng.uuid();
  deployment.namespace_ = "default";
  deployment.job_id = id;
  deployment.job_create_index = plan.job->create_index;
  deployment.status = status;
  plan.deployment = std::make_shared<const model::Deployment>(deployment);
  for (int number = 0; number < count; ++number) {
    model::Allocation& alloc = plan.placements.emplace_back();
    alloc.id = world.rng.uuid();
    alloc.name = id + ".web[" + std::to_string(number) + "]";
    alloc.task_group = "web";
    alloc.node_id = node;
    alloc.eval_id = eval.id;
  }
  world.apply(plan);
}

World world_with(int jobs, model::DeploymentStatus status = model::DeploymentStatus::successful) {
  World world;
  world.add_nodes(2);
  for (int number = 0; number < jobs; ++number) add_job(world, "job-" + std::to_string(number), 20, status);
  return world;
}

class LeaderGrowth : public testing::Test {
 protected:
  void SetUp() override {
    if (!instructions_of([] {})) GTEST_SKIP() << "this machine does not allow single-stepping with ptrace";
  }
  static const World& few() {
    static const World world = world_with(100);
    return world;
  }
  static const World& many() {
    static const World world = world_with(1000);
    return world;
  }
  /// `cost` returns the instructions of some work in a world. A lookup may take a few more in a deeper tree.
  template <class Cost>
  static void expect_same_cost(const char* what, const Cost& cost) {
    const auto of_few = cost(few());
    const auto of_many = cost(many());
    ASSERT_TRUE(of_few && of_many) << what;
    EXPECT_LT(*of_many, *of_few * 3 / 2 + 500) << what;
  }
  template <class Duty>
  static void expect_same_start(const char* what) {
    expect_same_cost(what, [](const World& world) {
      DutyBench<Duty> bench;
      bench.world = world;
      return instructions_of([&] { bench.begin(); });
    });
  }
};

TEST_F(LeaderGrowth, ANewLeaderReadsNoJobAllocationOrDeployment) {
  expect_same_start<server::Nodes>("nodes");
  expect_same_start<server::Drains>("drains");
  expect_same_start<server::Deployments>("deployments");
  expect_same_start<server::HandoverWatch>("handovers");
  expect_same_start<server::Launches>("launches");
  expect_same_start<server::OneOffJobs>("one-off jobs");
  expect_same_start<server::RollingRestarts>("rolling restarts");
  expect_same_start<server::OwedEvaluations>("owed evaluations");
}

TEST_F(LeaderGrowth, GarbageIsFoundOffTheEventLoop) {
  expect_same_cost("collection", [](const World& world) {
    DutyBench<server::Collection> bench;
    bench.world = world;
    bench.begin();
    bench.wait({});
    return instructions_of([&] { bench.wait(10min); });
  });
}

TEST_F(LeaderGrowth, AnUnusedRootKeyIsFoundWithoutReadingAllocations) {
  model::RootKey key;
  key.state = model::RootKeyState::inactive;
  key.modify_index = 1;
  expect_same_cost("root key", [&](const World& world) {
    EXPECT_FALSE(core::keyring::is_in_use(world.state, key));
    return instructions_of([&] { core::keyring::is_in_use(world.state, key); });
  });
}

TEST_F(LeaderGrowth, ActiveDeploymentsAddNothingToAnEvent) {
  const auto cost_with = [](int deployments) {
    DutyBench<server::Deployments> bench;
    bench.world = world_with(deployments, model::DeploymentStatus::running);
    bench.begin();
    return instructions_of([&] { bench.duty.deadline(); }).value_or(0);
  };
  EXPECT_LT(cost_with(100), cost_with(10) + 100);
}

// Each job has an active deployment and a draining node, so every duty follows all of them.
TEST_F(LeaderGrowth, AWriteCostsTheSameBesideMoreJobsDrainsAndDeployments) {
  const auto cost_with = []<class Duty>(int jobs, std::type_identity<Duty>) {
    DutyBench<Duty> bench;
    World& world = bench.world;
    for (int number = 0; number < jobs; ++number) {
      const std::string node = "n" + std::to_string(number);
      world.add(make_node(node));
      add_job(world, "job-" + std::to_string(number), 2, model::DeploymentStatus::running, node);
      world.apply(state::DrainNode{.node_id = node, .drain = model::DrainStrategy{}, .meta = {}});
    }
    // A drain looks at each node when an instance is absent (core/scheduler/absences.hpp), so their number is fixed.
    for (int number = jobs; std::is_same_v<Duty, server::Drains> && number < 200; ++number)
      world.add(make_node("n" + std::to_string(number)));
    const auto settle = [&] {
      while (bench.duty.deadline() <= bench.now().instant + 1s) {
        bench.wait(1s);
        bench.commit();
      }
    };
    bench.begin();
    settle();
    model::Allocation report = *world.live("job-0").at(0);
    report.client_status = model::ClientStatus::running;
    const std::array<state::Command, 2> writes{
        state::UpdateAllocsFromClient{{report}, {}, world.now},
        state::UpdateNodeStatus{"n0", model::NodeStatus::down, {}, {}, world.now}};
    std::vector<state::Applied> results;
    results.reserve(writes.size());
    for (const state::Command& write : writes) results.push_back(world.state.apply(++world.index, write));
    return instructions_of([&] {
             for (std::size_t at = 0; at < writes.size(); ++at)
               bench.duty.applied(bench.now(), writes.at(at), results[at], bench.effects());
             bench.wait(1s);
           })
        .value_or(0);
  };
  boost::mp11::mp_for_each<boost::mp11::mp_transform<
      std::type_identity, boost::mp11::mp_list<server::Drains, server::Deployments, server::HandoverWatch,
                                               server::RollingRestarts, server::Launches, server::OwedEvaluations>>>(
      [&](auto duty) { EXPECT_LT(cost_with(200, duty), cost_with(20, duty) * 3 / 2 + 500) << typeid(duty).name(); });
}

TEST(LargeCollection, ProposesWhatItsComputationFinds) {
  DutyBench<server::Collection> bench;
  bench.world = world_with(100, model::DeploymentStatus::cancelled);
  bench.begin();
  bench.wait({});
  bench.wait(2h);
  EXPECT_TRUE(bench.proposed.empty());
  EXPECT_EQ(bench.duty.deadline(), core::Instant::never());
  const state::DeleteEvals expected = server::garbage_of(bench.world.state, bench.world.now, {});
  ASSERT_EQ(expected.deployment_ids.size(), 100U);
  bench.finish_computations();
  bench.wait({});
  ASSERT_EQ(bench.proposed.size(), 1U);
  EXPECT_EQ(core::base::get<state::DeleteEvals>(bench.proposed.front().first).deployment_ids, expected.deployment_ids);
  bench.commit();
  EXPECT_NE(bench.duty.deadline(), core::Instant::never());
}

}  // namespace
}  // namespace tests::growth
