// Tests nodes whose plans are repeatedly rejected.
#include "core/server/leader/scheduling/rejections.hpp"

#include <gtest/gtest.h>

namespace core::server {
namespace {

using namespace std::chrono_literals;

TEST(Rejections, CountWithinTheWindow) {
  Rejections rejections({.enabled = true, .threshold = 3, .window = 1min});
  const Instant start{};
  EXPECT_FALSE(rejections.add(start, "a"));
  EXPECT_FALSE(rejections.add(start + 30s, "a"));
  EXPECT_FALSE(rejections.add(start + 30s, "b"));
  EXPECT_FALSE(rejections.add(start + 60s, "a")) << "the first is forgotten";
  EXPECT_TRUE(rejections.add(start + 61s, "a"));
  EXPECT_FALSE(rejections.add(start + 62s, "a")) << "it is counted anew";
}

TEST(Rejections, NeverTakeAWholeRegionAway) {
  Rejections rejections({.enabled = true, .threshold = 1, .window = 1min});
  std::size_t given_up = 0;
  for (int node = 0; node < 200; ++node) given_up += rejections.add(Instant{}, std::to_string(node)) ? 1 : 0;
  EXPECT_EQ(given_up, 50U);
  EXPECT_TRUE(rejections.add(Instant{} + 10min, "later"));
}

TEST(Rejections, CountNothingUnlessAskedTo) {
  Rejections rejections({.enabled = false, .threshold = 1, .window = 1min});
  EXPECT_FALSE(rejections.add(Instant{}, "a"));
}

}  // namespace
}  // namespace core::server
