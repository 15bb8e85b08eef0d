// The API's reference model, on handwritten histories and on generated ones.
#include <gtest/gtest.h>

#include "simulator/rules/api/history.hpp"
#include "simulator/worlds/api/history.hpp"

namespace simulator::api_model {
namespace {

class ApiHistory : public testing::Test {
 protected:
  // Each exchange is sent after the last one has ended. Index 0 means that there was no response.
  Exchange& add(const std::string& method, const std::string& value, int index) {
    const std::string items = R"("Items":{"value":")" + value + "\"}";
    Exchange& out = history_.exchanges.emplace_back();
    out.method = method;
    out.target = "/v1/var/app";
    out.body = "{" + items + "}";
    out.secret = history_.root_secret;
    out.sent = Instant{} + std::chrono::seconds(history_.exchanges.size());
    out.answered = out.sent + 1ms;
    if (index == 0) return out;
    out.status = 200;
    out.headers["X-Nomad-Index"] = std::to_string(index);
    out.response = R"({"Namespace":"default","Path":"app","CreateIndex":10,"ModifyIndex":)" + std::to_string(index) +
                   "," + items + "}";
    return out;
  }

  std::string broken_rule() const {
    const Judgement judgement = judge(history_);
    EXPECT_TRUE(judgement.is_complete);
    return judgement.finding ? judgement.finding->rule : "";
  }

 private:
  History history_{.root_secret = "root"};
};

TEST_F(ApiHistory, OnlyAStaleReadMayMissAnAcknowledgedWrite) {
  add("PUT", "a", 10);
  add("PUT", "b", 11);
  Exchange& read = add("GET", "a", 10);
  EXPECT_EQ(broken_rule(), "READS");
  read.target += "?stale";
  EXPECT_EQ(broken_rule(), "");
}

TEST_F(ApiHistory, AWriteWithoutAResponseMayHappenLateButOnlyOnce) {
  add("PUT", "a", 10);
  add("PUT", "lost", 0);
  add("PUT", "b", 11);
  add("GET", "b", 11);
  add("GET", "lost", 12);
  add("PUT", "c", 13);
  EXPECT_EQ(broken_rule(), "");
  add("GET", "lost", 14).is_final = true;
  EXPECT_EQ(broken_rule(), "WRITES");
}

TEST_F(ApiHistory, PermissionsAreJudgedInBothDirections) {
  add("PUT", "a", 10);
  Exchange& read = add("GET", "a", 10);
  read.status = 403;
  EXPECT_EQ(broken_rule(), "ACCESS");
  read.secret = "";
  EXPECT_EQ(broken_rule(), "");
  read.status = 200;
  EXPECT_EQ(broken_rule(), "ACCESS");
}

// In these histories, a token with only deregister-job tries to purge a job.
TEST(ApiWorld, APurgeNeedsItsOwnCapability) {
  for (const std::uint64_t seed : {204U, 2889U}) {
    io_sim::Choices choices(seed);
    const auto outcome = worlds::api_world.play(choices, worlds::api_world.default_steps, worlds::Detail::nothing);
    ASSERT_FALSE(outcome.violation) << "seed " << seed << ": " << outcome.violation->what;
  }
}

TEST(ApiWorld, GeneratedHistoriesHold) {
  std::map<std::string, std::uint64_t> reached;
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    io_sim::Choices choices(seed);
    worlds::Outcome outcome = worlds::api_world.play(choices, worlds::api_world.default_steps, worlds::Detail::nothing);
    ASSERT_FALSE(outcome.violation) << "seed " << seed << ": " << outcome.violation->what;
    reached.merge(outcome.situations);
  }
  for (const char* const situation :
       {"a lock was renewed", "a blocking query was woken", "a server closed an event stream"})
    EXPECT_TRUE(reached.contains(situation)) << situation;
}

}  // namespace
}  // namespace simulator::api_model
