#include "io-real/net/request_rate.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace {

using namespace std::chrono_literals;

TEST(RequestRate, CountsEachAddressAndForgetsTheSilent) {
  io_real::net::RequestRate rate(10);
  core::Instant now{std::chrono::nanoseconds(1h).count()};
  const auto taken = [&](const std::string& ip) {
    int count = 0;
    while (count < 100 && rate.take(ip, now)) ++count;
    return count;
  };
  EXPECT_EQ(taken("a"), 10);
  EXPECT_EQ(taken("b"), 10);
  now += 500ms;
  EXPECT_EQ(taken("a"), 5);
  now += 1h;
  EXPECT_EQ(taken("a"), 10) << "no more than a second's worth";
  io_real::net::RequestRate none(0);
  for (int i = 0; i < 1000; ++i) EXPECT_TRUE(none.take("a", now));
}

}  // namespace
