// nomad ui: the URLs that it makes.
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

TEST(Ui, NamesThePageOfOneMatch) {
  Fake fake;
  fake.answer("PUT /v1/search", R"({"Matches":{"jobs":["web","web-2"]}})");
  EXPECT_EQ(fake.run({"ui", "-show-url", "-namespace", "dev", "web"}), 0);
  EXPECT_EQ(fake.out, "URL for web UI: http://127.0.0.1:4646/ui/jobs/web@dev?namespace=dev\n");
  EXPECT_EQ(fake.run({"ui", "-show-url", "we"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Multiple matches")) << fake.err;
}

TEST(Ui, PrintsTheOneTimeTokenOnlyOnRequest) {
  Fake fake;
  fake.answer("PUT /v1/acl/token/onetime", R"({"OneTimeToken":{"OneTimeSecretID":"s3cret"}})");
  EXPECT_EQ(fake.run({"ui", "-show-url", "-authenticate"}), 0);
  EXPECT_EQ(fake.out, "URL for web UI: http://127.0.0.1:4646?ott=s3cret\n");
  EXPECT_EQ(fake.run({"ui", "-authenticate"}), 1) << "there is no browser";
  EXPECT_FALSE(fake.both.contains("s3cret"));
}

}  // namespace
}  // namespace tests::cli
