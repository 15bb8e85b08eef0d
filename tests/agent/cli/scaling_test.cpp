// Tests for `nomad scaling policy` and `nomad job scaling-events`.
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* policies = R"([
  {"ID": "b5bb9d80-14a0-f9b1-d61e-21e796d78dcc", "Enabled": true, "Type": "horizontal",
   "Target": {"Namespace": "default", "Job": "web", "Group": "front"}},
  {"ID": "b5cc9d80-14a0-f9b1-d61e-21e796d78dcc", "Enabled": false, "Type": "horizontal",
   "Target": {"Namespace": "default", "Job": "shop", "Group": "till"}}])";

TEST(ScalingPolicies, AreListedByWhatTheyScale) {
  Fake fake;
  fake.answer("GET /v1/scaling/policies", policies);
  EXPECT_EQ(fake.run({"scaling", "policy", "list"}), 0) << fake.err;
  EXPECT_EQ(fake.out,
            "ID        Enabled  Type        Target\n"
            "b5cc9d80  false    horizontal  Namespace:default,Job:shop,Group:till\n"
            "b5bb9d80  true     horizontal  Namespace:default,Job:web,Group:front\n");
}

TEST(ScalingPolicies, AreShownByTheStartOfTheirId) {
  Fake fake;
  fake.answer("GET /v1/scaling/policies", policies);
  fake.answer("GET /v1/scaling/policy/b5bb9d80-14a0-f9b1-d61e-21e796d78dcc",
              R"({"ID": "b5bb9d80-14a0-f9b1-d61e-21e796d78dcc", "Enabled": true, "Min": 1, "Max": 10,
                  "Policy": {"cooldown": "1m"}, "Target": {"Namespace": "default", "Job": "web", "Group": "front"}})");
  EXPECT_EQ(fake.run({"scaling", "policy", "info", "b5bb"}), 0) << fake.err;
  EXPECT_EQ(fake.out,
            "ID      = b5bb9d80\n"
            "Enabled = true\n"
            "Target  = Namespace:default,Job:web,Group:front\n"
            "Min     = 1\n"
            "Max     = 10\n"
            "\n"
            "Policy:\n"
            "{\n"
            "    \"cooldown\": \"1m\"\n"
            "}\n");
  EXPECT_EQ(fake.run({"scaling", "policy", "info", "b5"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Prefix matched multiple scaling policies\n\nID ")) << fake.err;
}

TEST(ScalingEvents, AreListedTheNewestFirst) {
  Fake fake;
  fake.answer("GET /v1/jobs", R"([{"ID": "web"}])");
  fake.answer("GET /v1/job/web/scale", R"({"TaskGroups": {"front": {"Events": null}}})");
  EXPECT_EQ(fake.run({"job", "scaling-events", "web"}), 0) << fake.err;
  EXPECT_EQ(fake.out, "No events found\n");
  fake.answer("GET /v1/job/web/scale", R"({"TaskGroups": {"front": {"Events": [
      {"Count": null, "PreviousCount": 3, "Error": true, "Message": "no metrics", "EvalID": null, "Time": 2000000000},
      {"Count": 3, "PreviousCount": 2, "Error": false, "Message": "busy", "EvalID": "e1", "Time": 1000000000}]}}})");
  EXPECT_EQ(fake.run({"job", "scaling-events", "-verbose", "web"}), 0) << fake.err;
  EXPECT_TRUE(
      fake.out.starts_with("Task Group  Count   PrevCount  Error  Message     Eval ID  Date\n"
                           "front       <none>  3          true   no metrics  <none>   1970-01-01T"))
      << fake.out;
  EXPECT_NE(fake.out.find("\nfront       3       2          false  busy        e1       1970-01-01T"),
            std::string::npos)
      << fake.out;
}

}  // namespace
}  // namespace tests::cli
