#include "core/state/packed_job.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "core/describe/compare.hpp"

namespace core::state {
namespace {

TEST(PackedJobThatNeverRan, ReturnsItsVersionWhetherOrNotTheRowImpliesIt) {
  model::Job job;
  job.id = "idle";
  job.status = model::JobStatus::pending;
  job.modify_index = job.job_modify_index = 5;
  std::vector<model::Job> versions(4, job);
  versions[1].stable = true;
  versions[2].modify_index = 6;
  versions[3].status = model::JobStatus::running;
  job.status = model::JobStatus::dead;
  job.modify_index = 9;
  for (const model::Job& version : versions) {
    const JobRows given{std::make_shared<const model::Job>(job), {std::make_shared<const model::Job>(version)}, {}, {}};
    const JobRows rows = PackedJob(given).unpack_all();
    EXPECT_TRUE(describe::equal(*rows.job, job));
    ASSERT_EQ(rows.versions.size(), 1U);
    EXPECT_TRUE(describe::equal(*rows.versions.front(), version));
  }
}

}  // namespace
}  // namespace core::state
