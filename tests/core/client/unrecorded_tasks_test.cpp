// Tests tasks that are running on the host but missing from the state directory.
#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

const core::world::FoundTask with_record{{"known", "t"}, {1}, true};
const core::world::FoundTask without_record{{"unknown", "t"}, {2}, false};

void restart_beside(Rig& rig, std::vector<core::world::FoundTask> tasks) {
  rig.run(std::chrono::seconds(2));
  rig.crash();
  rig.found_tasks_ = std::move(tasks);
  rig.boot();
  rig.place("a1");
}

TEST(UnrecordedTasks, EndBeforeAnyAllocationStarts) {
  Rig rig;
  rig.host_holds_work_ = true;
  restart_beside(rig, {with_record, without_record});
  rig.run(std::chrono::seconds(30));
  EXPECT_EQ(rig.running("a1"), 0) << "the host has not said that they have ended";
  rig.host_holds_work_ = false;
  restart_beside(rig, {with_record, without_record});
  rig.run(std::chrono::seconds(30));
  EXPECT_EQ(rig.running("a1"), 1);
  ASSERT_EQ(rig.found_tasks_.size(), 1U);
  EXPECT_EQ(rig.found_tasks_[0].key, with_record.key);
  EXPECT_EQ(
      rig.log_lines(
             "killed running tasks that are not recorded in the data directory, which was restored from an older copy")
          .size(),
      1U);
}

TEST(UnrecordedTasks, AreLeftAloneByAnotherNode) {
  Rig rig;
  rig.crash();
  rig.disk_.clear();
  rig.found_tasks_ = {without_record};
  rig.boot();
  rig.run(std::chrono::seconds(30));
  EXPECT_TRUE(rig.node_known_);
  EXPECT_EQ(rig.found_tasks_.size(), 1U);
}

TEST(UnrecordedTasks, ThatDoNotEndAreLoggedAndTheClientStarts) {
  Rig rig;
  rig.found_tasks_survive_ = true;
  restart_beside(rig, {without_record});
  rig.run(std::chrono::seconds(30));
  EXPECT_EQ(rig.log_lines("a task that is not recorded in the data directory did not exit after being killed").size(),
            1U);
  EXPECT_EQ(rig.running("a1"), 1);
}

}  // namespace
}  // namespace tests
