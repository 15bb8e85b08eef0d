// Tests for `nomad job restart`: which allocations restart, in which order, and the error messages.
#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include <fmt/format.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* at = "2026-11-22T12:16:37Z";

std::string alloc(const std::string& id, const std::string& started, const std::string& more = "") {
  return fmt::format(
      R"({{"ID":"{}","TaskGroup":"web","JobType":"service","DesiredStatus":"run","ClientStatus":"running",)"
      R"("TaskStates":{{"server":{{"State":"running","StartedAt":"{}"}}}}{}}})",
      id, started, more);
}

class JobRestart : public testing::Test {
 protected:
  JobRestart() {
    fake_.answer("GET /v1/jobs", R"([{"ID":"web"}])");
    fake_.answer("GET /v1/job/web", R"({"ID":"web","Type":"service"})");
    fake_.answer("GET /v1/job/web/deployments", R"([{"ID":"d","Status":"successful"}])");
    fake_.answer("GET /v1/job/web/allocations",
                 "[" + alloc("11111111-a", "1") + "," + alloc("22222222-b", "1") + "," +
                     R"({"ID":"33333333-c","ClientStatus":"failed","DesiredStatus":"run"}])");
    fake_.answer("PUT /v1/client/allocation/11111111-a/restart", "{}");
    fake_.answer("PUT /v1/client/allocation/22222222-b/restart", "{}");
    fake_.answers("GET /v1/allocation/11111111-a", {alloc("11111111-a", "1"), alloc("11111111-a", "2")});
    fake_.answers("GET /v1/allocation/22222222-b", {alloc("22222222-b", "2")});
  }
  std::string heading(const std::string& words) const { return fmt::format("==> {}: {}\n", at, words); }
  std::string line(const std::string& words) const { return fmt::format("    {}: {}\n", at, words); }
  std::string restarting(const std::string& id) const {
    return line(fmt::format("Restarting running tasks in allocation \"{}\" for group \"web\"", id));
  }

  Fake fake_;
};

TEST_F(JobRestart, OneAfterTheOtherEachWhenTheLastRunsAgain) {
  EXPECT_EQ(fake_.run({"job", "restart", "-yes", "web"}), 0);
  EXPECT_EQ(fake_.both, heading("Restarting 2 allocations") + restarting("11111111") + restarting("22222222") +
                            heading("Job restart finished") + "\nJob restarted successfully!\n");
  const auto second =
      std::ranges::find_if(fake_.asked, [](const std::string& asked) { return asked.ends_with("22222222-b/restart"); });
  EXPECT_TRUE((second - 2)->ends_with("/v1/allocation/11111111-a")) << *(second - 2);
}

TEST_F(JobRestart, InBatches) {
  EXPECT_EQ(fake_.run({"job", "restart", "-yes", "-batch-size", "100%", "web"}), 0);
  EXPECT_EQ(fake_.both, heading("Restarting 2 allocations") + heading("Restarting 1st batch of 2 allocations") +
                            restarting("11111111") + restarting("22222222") + heading("Job restart finished") +
                            "\nJob restarted successfully!\n");
}

TEST_F(JobRestart, NobodyToAsk) {
  EXPECT_EQ(fake_.run({"job", "restart", "web"}), 1);
  EXPECT_TRUE(fake_.err.starts_with(
      "Invalid -on-error value \"ask\": \"ask\" cannot be used when terminal is not interactive\n"))
      << fake_.err;
  EXPECT_EQ(fake_.run({"job", "restart", "-on-error=fail", "-batch-size=0", "web"}), 1);
  EXPECT_EQ(fake_.run({"job", "restart", "-on-error=fail", "-batch-size=x%", "web"}), 1);
  EXPECT_EQ(fake_.run({"job", "restart", "-on-error=fail", "-task=a", "-all-tasks", "web"}), 1);
}

TEST_F(JobRestart, StopsAtAnErrorAndLeavesADeploymentAlone) {
  fake_.answer("PUT /v1/client/allocation/11111111-a/restart", "no such thing", 500);
  EXPECT_EQ(fake_.run({"job", "restart", "-on-error=fail", "web"}), 1);
  EXPECT_EQ(fake_.out, heading("Restarting 2 allocations") + restarting("11111111") +
                           heading("Stopping job restart due to error") + heading("Job restart finished with errors"));
  EXPECT_EQ(fake_.err,
            "\n1 error occurred while restarting job:\n"
            "* Error restarting allocation \"11111111\": Unexpected response code: 500 (no such thing)\n");
  fake_.answer("GET /v1/job/web/deployments", R"([{"ID":"abcdefgh-1","Status":"running"}])");
  EXPECT_EQ(fake_.run({"job", "restart", "-yes", "web"}), 1);
  EXPECT_NE(fake_.err.find("* Deployment \"abcdefgh\" is \"running\"\n"), std::string::npos) << fake_.err;
}

TEST_F(JobRestart, AnotherTakesThePlaceOfWhatIsStopped) {
  fake_.answer("GET /v1/job/web/allocations", "[" + alloc("11111111-a", "1") + "]");
  fake_.answer("PUT /v1/allocation/11111111-a/stop", R"({"EvalID":"e","Index":9})");
  fake_.answer("GET /v1/job/web/evaluations", "[]");
  fake_.answers("GET /v1/allocation/11111111-a",
                {alloc("11111111-a", "1"), alloc("11111111-a", "1", R"(,"NextAllocation":"44444444-d")")});
  fake_.answer("GET /v1/allocation/44444444-d", alloc("44444444-d", "2"));
  EXPECT_EQ(fake_.run({"job", "restart", "-yes", "-reschedule", "web"}), 0);
  EXPECT_EQ(fake_.both, heading("Restarting 1 allocation") +
                            line("Rescheduling allocation \"11111111\" for group \"web\"") +
                            line("Allocation \"11111111\" replaced by \"44444444\", waiting for \"44444444\" to start "
                                 "running") +
                            line("Allocation \"44444444\" is \"running\"") + heading("Job restart finished") +
                            "\nJob restarted successfully!\n");
  fake_.answer("GET /v1/allocation/11111111-a", alloc("11111111-a", "1"));
  fake_.answer("GET /v1/job/web/evaluations", R"([{"ID":"55555555-e","Status":"blocked","CreateIndex":10,)"
                                              R"("FailedTGAllocs":{"web":{"NodesEvaluated":1,"NodesExhausted":1}}}])");
  EXPECT_EQ(fake_.run({"job", "restart", "-yes", "-reschedule", "web"}), 1);
  EXPECT_NE(fake_.err.find("Evaluation \"55555555\" has placement failures for group \"web\":\n"
                           "    * Resources exhausted on 1 nodes"),
            std::string::npos)
      << fake_.err;
}

}  // namespace
}  // namespace tests::cli
