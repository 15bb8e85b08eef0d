// Tests when check failures restart a task.
#include <gtest/gtest.h>

#include "core/client/services/failure_count.hpp"

namespace tests {
namespace {

using namespace core;
using client::CheckStatus;

struct Counted {
  client::WatchedCheck check;
  client::FailureCount count;
  Instant began{1'000'000'000};

  explicit Counted(model::CheckRestart rule, Duration lag = {}) : check{.interval = 10s, .restart = rule, .lag = lag} {
    count.set_run(began, WallTime{1});
  }
  bool sees(Duration after, CheckStatus status = CheckStatus::critical) {
    check.status = status;
    check.seen_at = began + after;
    return count.add(check);
  }
};

TEST(FailureCount, BeginsAfterTheGraceAndAgainAfterAPass) {
  Counted one({.limit = 2, .grace = 15s});
  EXPECT_FALSE(one.sees(4s));
  EXPECT_FALSE(one.sees(14s));
  EXPECT_FALSE(one.sees(15s));
  EXPECT_FALSE(one.sees(25s, CheckStatus::passing));
  EXPECT_FALSE(one.sees(35s));
  EXPECT_TRUE(one.sees(45s));
}

TEST(FailureCount, CountsIntervalsAndNotReadings) {
  Counted one({.limit = 3});
  for (Duration after{}; after < 20s; after += 1s) EXPECT_FALSE(one.sees(after));
  EXPECT_TRUE(one.sees(20s));
}

TEST(FailureCount, CountsAnswersThatTakeLongOnce) {
  Counted one({.limit = 3});
  EXPECT_FALSE(one.sees(0s));
  EXPECT_FALSE(one.sees(30s));
  EXPECT_TRUE(one.sees(60s));
}

TEST(FailureCount, RestartsEachRunOnce) {
  Counted one({.limit = 1});
  EXPECT_TRUE(one.sees(1s));
  EXPECT_FALSE(one.sees(11s));
  one.count.set_run(one.began + 12s, std::nullopt);
  EXPECT_FALSE(one.sees(21s));
  one.count.set_run(one.began + 32s, WallTime{2});
  EXPECT_FALSE(one.sees(31s));  // the check started before this run of the task
  EXPECT_TRUE(one.sees(32s));
}

TEST(FailureCount, BeginsAgainWhenConsulWasAway) {
  Counted one({.limit = 2});
  EXPECT_FALSE(one.sees(0s));
  EXPECT_FALSE(one.sees(1s, CheckStatus::unknown));
  EXPECT_FALSE(one.sees(60s));
  EXPECT_TRUE(one.sees(70s));
}

TEST(FailureCount, WaitsUntilConsulHasTriedTheCheck) {
  Counted fresh({.limit = 1}, 12s);
  EXPECT_FALSE(fresh.sees(1s));
  EXPECT_FALSE(fresh.sees(12s));
  EXPECT_TRUE(fresh.sees(13s));
  Counted tried({.limit = 1}, 12s);
  EXPECT_FALSE(tried.sees(1s, CheckStatus::passing));
  EXPECT_TRUE(tried.sees(2s));
}

TEST(FailureCount, MayOverlookWarnings) {
  EXPECT_TRUE(Counted({.limit = 1}).sees(1s, CheckStatus::warning));
  EXPECT_FALSE(Counted({.limit = 1, .ignore_warnings = true}).sees(1s, CheckStatus::warning));
  EXPECT_FALSE(Counted({.limit = 0}).sees(1s));
}

}  // namespace
}  // namespace tests
