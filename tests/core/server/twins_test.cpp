#include "core/server/membership/twins.hpp"

#include <gtest/gtest.h>

namespace core::server {
namespace {

using Verdict = Twins::Verdict;

class TwinsTest : public testing::Test {
 protected:
  Verdict registers(std::uint64_t life) { return twins_.registers(now_, "node", life); }
  Verdict beats(std::uint64_t life, std::uint64_t stamp = 0) { return twins_.beats(now_, "node", life, stamp); }
  std::uint64_t stamp() { return twins_.asks(now_, "node").stamp; }

  Instant now_{1};
  Rng rng_{1};
  Twins twins_{rng_};
};

TEST_F(TwinsTest, AnAgentThatIsStartedAgainIsOne) {
  for (std::uint64_t life = 1; life < 10; ++life) {
    EXPECT_EQ(registers(life), Verdict::fine);
    EXPECT_EQ(beats(life, stamp()), Verdict::fine);
    EXPECT_EQ(beats(life, stamp()), Verdict::fine);
  }
}

// Delayed messages from a dead client process do not count as a running duplicate, because they do not echo the stamps
// of the server's later replies.
TEST_F(TwinsTest, LastWordsOfTheDeadAreNoLife) {
  registers(1);
  const std::uint64_t before = stamp();
  registers(2);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(beats(1, before), Verdict::fine);
  EXPECT_EQ(beats(2, stamp()), Verdict::fine);
}

TEST_F(TwinsTest, OfTwoThatLiveTheFirstStays) {
  registers(1);
  registers(2);
  EXPECT_EQ(beats(1), Verdict::fine);
  ASSERT_NE(stamp(), 0u);
  EXPECT_EQ(beats(1, stamp()), Verdict::found);
  EXPECT_EQ(beats(2), Verdict::second);
  EXPECT_EQ(registers(2), Verdict::second);
  EXPECT_EQ(beats(1), Verdict::fine);
  // The first client is still accepted after it restarts.
  EXPECT_EQ(registers(3), Verdict::fine);
  EXPECT_EQ(beats(3), Verdict::fine);
}

TEST_F(TwinsTest, ACopyElsewhereNeverRegistersWhileTheOriginalAnswers) {
  registers(1);
  twins_.expect("node", now_ + std::chrono::seconds(10));
  ASSERT_TRUE(twins_.contest(now_, "node", 2));
  EXPECT_EQ(beats(1), Verdict::fine);
  ASSERT_TRUE(twins_.contest(now_, "node", 2));
  EXPECT_EQ(beats(1, stamp()), Verdict::fine);
  EXPECT_FALSE(twins_.contest(now_, "node", 2));
  EXPECT_EQ(registers(2), Verdict::second);
}

TEST_F(TwinsTest, AnAgentThatHasMovedWaitsOnlyForOneHeartbeatOfItsFormerSelf) {
  registers(1);
  twins_.expect("node", now_ + std::chrono::seconds(10));
  const auto until = twins_.contest(now_, "node", 2);
  ASSERT_TRUE(until);
  EXPECT_EQ(beats(1), Verdict::fine);  // delayed
  EXPECT_FALSE(twins_.contest(*until, "node", 2));
  EXPECT_EQ(registers(2), Verdict::fine);
  twins_.stops("node");
  EXPECT_FALSE(twins_.contest(now_, "node", 3));
}

TEST_F(TwinsTest, AgentsOfTheFirstReleaseTellNoLife) {
  registers(1);
  EXPECT_EQ(registers(0), Verdict::fine);
  EXPECT_EQ(beats(0), Verdict::fine);
}

}  // namespace
}  // namespace core::server
