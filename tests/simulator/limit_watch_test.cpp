// How `nomad-sim load` tells a server's connection limit from its restart.
#include "simulator/tools/load/limit_watch.hpp"

#include <chrono>

#include <gtest/gtest.h>

namespace simulator::load {
namespace {

core::WallTime wall_at(int second) { return core::WallTime{0} + std::chrono::seconds(100 + second); }

TEST(LimitWatch, NamesAServerThatKeepsOldConnectionsAndClosesNewOnes) {
  const core::Address server = *core::Address::parse("127.0.0.1:4647");
  LimitWatch watch;
  watch.answered(server, wall_at(0));
  watch.closed(wall_at(1), server, wall_at(1), false);
  watch.answered(server, wall_at(0));  // accepted earlier, but answered later
  EXPECT_TRUE(watch.verdict(wall_at(4)).contains("accepts 2 connections"));
}

TEST(LimitWatch, DoesNotNameAServerWhoseBacklogOverflowedWhileItRestoredItsState) {
  const core::Address server = *core::Address::parse("127.0.0.1:4647");
  LimitWatch watch;
  watch.closed(wall_at(5), server, wall_at(5), false);
  watch.answered(server, wall_at(1));
  EXPECT_EQ(watch.verdict(wall_at(25)), "");
}

TEST(LimitWatch, DoesNotNameAServerThatWasKilledAndAnswersAgain) {
  const core::Address server = *core::Address::parse("127.0.0.1:4647");
  LimitWatch watch;
  watch.closed(wall_at(1), server, wall_at(1), false);
  watch.answered(server, wall_at(10));
  EXPECT_EQ(watch.verdict(wall_at(11)), "");
}

}  // namespace
}  // namespace simulator::load
