// Tests the URLs that `nomad ui` builds.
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

TEST(Ui, HintsAreForTerminalsUnlessTheAgentOrTheEnvironmentSaysOtherwise) {
  const std::string hint = "\n==> View and manage Nomad jobs in the Web UI: http://127.0.0.1:4646/ui/jobs\n";
  Fake fake;
  fake.answer("GET /v1/jobs", "[]");
  const auto errors = [&] {
    fake.err.clear();
    EXPECT_EQ(fake.run({"job", "status"}), 0);
    return fake.err;
  };
  fake.answer("GET /v1/agent/ui", R"({"Enabled":true,"ShowCLIHints":true})");
  EXPECT_EQ(errors(), "");
  fake.io.is_terminal = true;
  EXPECT_EQ(errors(), hint);
  fake.io.environment["NOMAD_CLI_SHOW_HINTS"] = "false";
  EXPECT_EQ(errors(), "");
  fake.io.environment.erase("NOMAD_CLI_SHOW_HINTS");
  fake.answer("GET /v1/agent/ui", R"({"Enabled":true,"ShowCLIHints":false})");
  EXPECT_EQ(errors(), "");
  fake.io.environment["NOMAD_CLI_SHOW_HINTS"] = "1";
  EXPECT_EQ(errors(), hint);
}

TEST(Ui, AMissingBrowserDoesNotFailACommand) {
  Fake fake;
  fake.answer("GET /v1/jobs", "[]");
  EXPECT_EQ(fake.run({"job", "status", "-ui"}), 0);
  EXPECT_TRUE(fake.err.starts_with("Failed to open browser")) << fake.err;
}

}  // namespace
}  // namespace tests::cli
