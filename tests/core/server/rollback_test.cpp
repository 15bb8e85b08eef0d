// Tests which version a job reverts to when its deployment fails.
#include "core/server/leader/rollback.hpp"

#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;

struct Rollback : testing::Test {
  World world;

  /// Registers version 0 and marks it stable, then registers `job`. Returns the rollback for a failed deployment of
  /// `job`.
  core::server::Rollback after(model::Job job) {
    world.apply(state::RegisterJob{make_job("web", 2), std::nullopt, std::nullopt, world.now});
    world.apply(state::SetJobStability{"default", "web", 0, true, world.now});
    world.apply(state::RegisterJob{std::move(job), std::nullopt, std::nullopt, world.now});
    model::Deployment deployment;
    deployment.namespace_ = "default";
    deployment.job_id = "web";
    deployment.job_version = world.state.job("default", "web")->version;
    return core::server::rollback_of(world.state, deployment, "Failed", true, world.now);
  }
};

// Adding a service is an in-place update. It replaces no allocations, but must still be rolled back.
TEST_F(Rollback, TakesBackAChangeThatWasMadeInPlace) {
  model::Job changed = make_job("web", 2);
  changed.task_groups[0].services.emplace_back().name = "front";
  const core::server::Rollback found = after(changed);
  ASSERT_NE(found.job, nullptr) << found.description;
  EXPECT_TRUE(found.job->task_groups[0].services.empty());
  EXPECT_FALSE(found.job->stable);
  EXPECT_EQ(found.description, "Failed - rolling back to job version 0");
}

TEST_F(Rollback, StaysWithAVersionThatIsTheSame) {
  model::Job other = make_job("web", 2);
  other.priority = 60;
  after(other);
  world.apply(state::SetJobStability{"default", "web", 1, true, world.now});
  model::Deployment deployment;
  deployment.namespace_ = "default";
  deployment.job_id = "web";
  deployment.job_version = 1;
  EXPECT_EQ(core::server::rollback_of(world.state, deployment, "Failed", true, world.now).job, nullptr);
}

}  // namespace
