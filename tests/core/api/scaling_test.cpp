// Tests for scaling task groups and reading scaling policies.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class Scaling : public Api {
 protected:
  Scaling() {
    const json::object task{{"Name", "t"}, {"Driver", "raw_exec"}, {"Config", {{"command", "/bin/true"}}}};
    const json::object policy{{"Min", 1}, {"Max", 10}, {"Policy", {{"cooldown", "1m"}}}};
    const json::object group{{"Name", "g"}, {"Count", 2}, {"Tasks", json::array{task}}, {"Scaling", policy}};
    const json::object job{{"ID", "shop"}, {"Datacenters", json::array{"dc1"}}, {"TaskGroups", json::array{group}}};
    EXPECT_EQ(write("POST", "/v1/jobs", json::serialize(json::object{{"Job", job}})).status, 200);
  }
  Answer scale(const std::string& body) { return write("POST", "/v1/job/shop/scale", body); }
  json::value read(const std::string& path) {
    const Answer answer = core::base::get<Answer>(ask("GET", path));
    EXPECT_EQ(answer.status, 200) << answer.body;
    return json::parse(answer.body);
  }
  json::value events() { return read("/v1/job/shop/scale").at("TaskGroups").at("g").at("Events"); }
};

TEST_F(Scaling, IsNotedWithItsReason) {
  EXPECT_TRUE(events().is_null());
  const Answer scaled = scale(R"({"Count": 3, "Target": {"Group": "g"}, "Message": "busy", "Meta": {"cpu": 91.5}})");
  EXPECT_EQ(scaled.status, 200) << scaled.body;
  EXPECT_EQ(view.held.job("default", "shop")->task_groups.at(0).count, 3);
  const json::value event = events().at(0);
  EXPECT_EQ(event.at("Count"), 3);
  EXPECT_EQ(event.at("PreviousCount"), 2);
  EXPECT_EQ(event.at("Message"), "busy");
  EXPECT_EQ(event.at("Meta").at("cpu"), 91.5);
  EXPECT_EQ(event.at("EvalID"), json::parse(scaled.body).at("EvalID"));
}

TEST_F(Scaling, AnAutoscalerTellsWhyItDidNothing) {
  const std::uint64_t version = view.held.job("default", "shop")->version;
  const Answer told = scale(R"({"Target": {"Group": "g"}, "Message": "no metrics", "Error": true})");
  EXPECT_EQ(told.status, 200) << told.body;
  EXPECT_EQ(json::parse(told.body).at("EvalID"), "");
  EXPECT_EQ(json::parse(told.body).at("JobModifyIndex"), view.held.job("default", "shop")->job_modify_index);
  EXPECT_EQ(view.held.job("default", "shop")->version, version) << "the job is as it was";
  EXPECT_EQ(events().at(0).at("Error"), true);
  EXPECT_TRUE(events().at(0).at("Count").is_null());
  EXPECT_EQ(scale(R"({"Count": 3, "Target": {"Group": "g"}, "Error": true})").status, 400);
}

TEST_F(Scaling, TheLastTwentyOfAGroupAreKeptUntilTheJobIsPurged) {
  for (int number = 0; number < 22; ++number)
    scale(R"({"Target": {"Group": "g"}, "Message": ")" + std::to_string(number) + "\"}");
  EXPECT_EQ(events().get_array().size(), 20U);
  EXPECT_EQ(events().at(0).at("Message"), "21") << "the newest first";
  EXPECT_EQ(events().at(19).at("Message"), "2");
  EXPECT_EQ(write("DELETE", "/v1/job/shop?purge=true", "").status, 200);
  EXPECT_EQ(view.held.scaling_events("default", "shop"), nullptr);
}

TEST_F(Scaling, StaysWithinThePolicyAndTheJobsOwnPlace) {
  EXPECT_EQ(scale(R"({"Count": 11, "Target": {"Group": "g"}})").status, 400);
  EXPECT_EQ(scale(R"({"Count": 0, "Target": {"Group": "g"}})").status, 400);
  EXPECT_EQ(scale(R"({"Count": 3, "Target": {"Group": "g", "Job": "other"}})").status, 400);
  EXPECT_TRUE(events().is_null());
}

TEST_F(Scaling, PagesOfPoliciesHaveEachOnce) {
  json::object job = read("/v1/job/shop").get_object();
  for (const char* const id : {"a", "b", "c", "d", "e"}) {
    job["ID"] = job["Name"] = id;
    ASSERT_EQ(write("POST", "/v1/jobs", json::serialize(json::object{{"Job", job}})).status, 200);
  }
  std::vector<std::string> seen;
  std::string token;
  do {
    Answer page = core::base::get<Answer>(ask("GET", "/v1/scaling/policies?per_page=2&next_token=" + token));
    const json::value rows = json::parse(page.body);
    for (const json::value& row : rows.get_array()) seen.emplace_back(row.at("ID").get_string());
    token = page.headers["X-Nomad-NextToken"];
  } while (!token.empty() && seen.size() < 20);
  EXPECT_EQ(seen.size(), 6U);
  EXPECT_EQ(std::ranges::adjacent_find(seen, std::greater_equal{}), seen.end());
}

TEST_F(Scaling, PoliciesAreListedAndRead) {
  const json::value list = read("/v1/scaling/policies");
  ASSERT_EQ(list.get_array().size(), 1U);
  const std::string id(list.at(0).at("ID").get_string());
  EXPECT_EQ(list.at(0).at("Type"), "horizontal");
  EXPECT_EQ(list.at(0).at("Target"), json::value({{"Namespace", "default"}, {"Job", "shop"}, {"Group", "g"}}));
  const json::value policy = read("/v1/scaling/policy/" + id);
  EXPECT_EQ(policy.at("Max"), 10);
  EXPECT_EQ(policy.at("Policy").at("cooldown"), "1m");

  scale(R"({"Count": 3, "Target": {"Group": "g"}})");
  EXPECT_EQ(read("/v1/scaling/policies").at(0).at("ID"), json::value(id)) << "it stays the same";
  EXPECT_EQ(read("/v1/scaling/policies?job=other").get_array().size(), 0U);
  EXPECT_EQ(read("/v1/scaling/policies?type=horizontal").get_array().size(), 1U);
  EXPECT_EQ(read("/v1/scaling/policies?prefix=" + id.substr(0, 8)).get_array().size(), 1U);
  EXPECT_EQ(core::base::get<Answer>(ask("GET", "/v1/scaling/policy/00000000-0000-4000-8000-000000000000")).status, 404);
}

TEST_F(Scaling, ThePolicyOfAStoppedJobIsDisabled) {
  ASSERT_EQ(read("/v1/scaling/policies").at(0).at("Enabled"), true);
  write("DELETE", "/v1/job/shop");
  EXPECT_EQ(read("/v1/scaling/policies").at(0).at("Enabled"), false);
}

}  // namespace
}  // namespace core::api::tests
