// Tests the messages between the agent and the download process.
#include "io-real/fetch/order.hpp"

#include <gtest/gtest.h>

namespace io_real::fetch {
namespace {

TEST(FetchOrder, ComesBackWhole) {
  Order order{.alloc_dir = "/a", .home = "/root", .env = {{"HTTP_PROXY", "http://p"}}, .extra_paths = {"d:r:/x"}};
  order.isolate = false;
  order.artifact.source = "http://h/\u00fc";
  order.artifact.options = {{"checksum", "x"}};
  order.artifact.headers = {{"Authorization", "Bearer \"a\"\n"}};
  order.artifact.limits = {.time = std::chrono::minutes(30), .bytes = 100'000'000'000, .files = 4096, .retries = 3};
  const auto back = decode_order(encode_order(order));
  ASSERT_TRUE(back);
  EXPECT_EQ(encode_order(*back), encode_order(order));
  EXPECT_EQ(back->artifact.headers, order.artifact.headers);
  EXPECT_EQ(back->artifact.limits.bytes, 100'000'000'000U);
  EXPECT_EQ(back->artifact.limits.time, std::chrono::minutes(30));
  EXPECT_FALSE(back->isolate);
  EXPECT_FALSE(decode_order("{\"alloc_dir\""));
}

TEST(FetchOrder, ReportsAreTextThatJsonCanHold) {
  const auto fine = decode_report(encode_report({}));
  ASSERT_TRUE(fine);
  EXPECT_EQ(fine->error, "");
  EXPECT_FALSE(fine->can_resume());
  EXPECT_EQ(decode_report(encode_report({"x", 503}))->status, 503);
  EXPECT_TRUE(decode_report(encode_report({"x", 0, true}))->interrupted);
  EXPECT_EQ(decode_report(encode_report({"gr\u00fcn \xff\xc3\n\xed\xa0\x80."}))->error,
            "gr\u00fcn ????"
            "??.");
  EXPECT_EQ(encode_report({std::string(10'000, 'x')}).size(), max_report_bytes);
  EXPECT_FALSE(decode_report(""));
  EXPECT_FALSE(decode_report("503"));
}

}  // namespace
}  // namespace io_real::fetch
