// Tests list ordering, pagination and accepted ID formats.
#include <set>

#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class Lists : public Api {
 protected:
  /// Creates evaluations whose IDs sort in reverse order of creation.
  void make_evals() {
    for (const char* id : {"cccccccc-0000-4000-8000-000000000001", "bbbbbbbb-0000-4000-8000-000000000002",
                           "bbbbbbbb-1111-4000-8000-000000000003", "aaaaaaaa-0000-4000-8000-000000000004"}) {
      model::Evaluation eval;
      eval.id = id;
      eval.namespace_ = "default";
      eval.job_id = "web";
      EXPECT_EQ(apply(state::UpdateEvals{{eval}, now.wall}).error, "");
    }
  }
  /// Returns the last digit of each ID in a list, across all pages.
  std::string order_of(const std::string& target) {
    std::string out;
    std::string token;
    do {
      const Answer page = get(target + (token.empty() ? "" : "&next_token=" + token));
      const json::value rows = json::parse(page.body);
      for (const auto& row : rows.as_array()) out += row.at("ID").as_string().back();
      token = page.headers.contains("X-Nomad-NextToken") ? page.headers.at("X-Nomad-NextToken") : "";
    } while (!token.empty());
    return out;
  }
};

TEST_F(Lists, EvaluationsComeOldestFirst) {
  index = 8;  // so that there are one-digit and two-digit indexes
  make_evals();
  EXPECT_EQ(order_of("/v1/evaluations"), "1234");
  EXPECT_EQ(order_of("/v1/evaluations?reverse=true"), "4321");
  EXPECT_EQ(order_of("/v1/evaluations?per_page=1"), "1234");
  EXPECT_EQ(order_of("/v1/evaluations?per_page=3&reverse=true"), "4321");
  // Results of a prefix query are sorted by ID.
  EXPECT_EQ(order_of("/v1/evaluations?prefix=b"), "23");
  EXPECT_EQ(order_of("/v1/evaluations?prefix=b&reverse=true&per_page=1"), "32");
  EXPECT_EQ(get("/v1/evaluations?per_page=1").headers.at("X-Nomad-NextToken"),
            "10.bbbbbbbb-0000-4000-8000-000000000002");
}

TEST_F(Lists, AllocationsComeOldestFirst) {
  fill();
  model::Allocation newest = *view.held.alloc("3f71a3a0-9580-12c0-35db-b8290c6f6d12");
  newest.id = "00000000-9580-12c0-35db-b8290c6f6d12";
  newest.job = nullptr;
  const state::ApplyPlanResult plan{newest.eval_id, view.held.job("default", "web"), {}, {newest}, {}, now.wall};
  EXPECT_EQ(apply(plan).error, "");
  const json::value listed = json::parse(get("/v1/allocations").body);
  EXPECT_GT(listed.as_array().size(), 1u);
  EXPECT_EQ(listed.as_array().back().at("ID").as_string(), newest.id);
  EXPECT_EQ(json::parse(get("/v1/allocations?reverse=true&per_page=1").body).at(0).at("ID").as_string(), newest.id);
}

// As a string, "prod-eu.job" sorts before "prod.job", but the list puts the namespace "prod" before "prod-eu".
TEST_F(Lists, PagesGoOnInANamespaceWhoseNameBeginsWithAnother) {
  for (const auto& [in, id] : {std::pair{"prod", "job1"}, {"prod", "job2"}, {"prod-eu", "job3"}, {"prod-eu", "job4"}}) {
    model::Job job;
    job.namespace_ = in;
    job.id = id;
    ASSERT_EQ(write("PUT", "/v1/namespace", json::serialize(json::object{{"Name", in}})).status, 200);
    ASSERT_EQ(apply(state::RegisterJob{job, {}, {}, now.wall}).error, "");
  }
  EXPECT_EQ(get("/v1/jobs?namespace=*&per_page=2").headers.at("X-Nomad-NextToken"), "prod-eu.job3");
  const json::value second = json::parse(get("/v1/jobs?namespace=*&per_page=2&next_token=prod-eu.job3").body);
  ASSERT_EQ(second.at(0).at("ID").as_string(), "job3");
  EXPECT_EQ(order_of("/v1/jobs?namespace=*&per_page=1"), "1234");
}

TEST_F(Lists, AFilterFailsOnlyForARowThatThePageReaches) {
  make_evals();
  // The oldest three evaluations get a node. Only the others reach the part of the filter that fails.
  for (const char* id : {"cccccccc-0000-4000-8000-000000000001", "bbbbbbbb-0000-4000-8000-000000000002",
                         "bbbbbbbb-1111-4000-8000-000000000003"}) {
    model::Evaluation eval = *view.held.eval(id);
    eval.node_id = "n";
    ASSERT_EQ(apply(state::UpdateEvals{{eval}, now.wall}).error, "");
  }
  EXPECT_EQ(get("/v1/evaluations?filter=NodeID+==+n+or+Nome+==+n&per_page=2").status, 200);
  EXPECT_EQ(get("/v1/evaluations?filter=NodeID+==+n+or+Nome+==+n&per_page=3").status, 400);
  EXPECT_EQ(get("/v1/evaluations?filter=NodeID+==+n+or+Nome+==+n").status, 400);
  EXPECT_EQ(json::parse(get("/v1/evaluations?filter=NodeID+==+n").body).as_array().size(), 3);
}

TEST_F(Lists, JobsComeByNameWhicheverWasFirst) {
  fill();
  const auto names = [&](const std::string& target) {
    std::string out;
    const json::value rows = json::parse(get(target).body);
    for (const auto& row : rows.as_array()) out += std::string(row.at("ID").as_string()) + " ";
    return out;
  };
  EXPECT_EQ(names("/v1/jobs"), "toobig web ");
  EXPECT_EQ(names("/v1/jobs?reverse=true"), "web toobig ");
}

TEST_F(Lists, PagesHoldEachRowOnce) {
  fill();
  for (const char* order : {"", "&reverse=true"}) {
    std::vector<std::string> ids;
    std::string token;
    do {
      const Answer page = get("/v1/evaluations?per_page=2" + std::string(order) + "&next_token=" + token);
      const auto rows = json::parse(page.body).as_array();
      EXPECT_LE(rows.size(), 2u);
      for (const auto& row : rows) ids.emplace_back(row.at("ID").as_string());
      token = page.headers.contains("X-Nomad-NextToken") ? page.headers.at("X-Nomad-NextToken") : "";
    } while (!token.empty());
    std::set<std::string> once(ids.begin(), ids.end());
    EXPECT_EQ(once.size(), ids.size());
    EXPECT_EQ(ids.size(), json_of("evaluations").as_array().size());
  }
  EXPECT_EQ(get("/v1/jobs?per_page=x").status, 400);
}

TEST_F(Lists, HoldWhatTheFilterSaysAndNoMore) {
  fill();
  const auto names = [&](const std::string& query) {
    std::string out;
    const json::value rows = json::parse(get("/v1/jobs?filter=" + query).body);
    for (const auto& row : rows.as_array()) out += std::string(row.at("ID").as_string()) + " ";
    return out;
  };
  EXPECT_EQ(names("Name+%3D%3D+web"), "web ");
  // The filter sees the full job, so it can use task groups although the list entries omit them.
  EXPECT_EQ(names("any+TaskGroups+as+g+%7B+g.Name+is+not+empty+%7D"), "toobig web ");
  const Answer page = get("/v1/jobs?per_page=1&filter=Name+%21%3D+toobig");
  EXPECT_EQ(json::parse(page.body).at(0).at("ID").as_string(), "web");
  EXPECT_FALSE(page.headers.contains("X-Nomad-NextToken"));
  EXPECT_EQ(get("/v1/jobs?filter=Name").status, 400);
  EXPECT_EQ(get("/v1/nodes?filter=Nome+%3D%3D+x").body,
            "failed to read result page: error finding value in datum: there is no field \"Nome\"");
  EXPECT_EQ(json::parse(get("/v1/evaluations/count?filter=JobID+%3D%3D+nobody").body).at("Count").to_number<int>(), 0);
}

TEST_F(Lists, KeepToPrefixAndNamespace) {
  fill();
  EXPECT_EQ(json::parse(get("/v1/jobs?prefix=w").body).as_array().size(), 1u);
  EXPECT_EQ(get("/v1/jobs?prefix=x").body, "[]");
  EXPECT_EQ(get("/v1/jobs?namespace=other").body, "[]");
  EXPECT_EQ(json::parse(get("/v1/jobs?namespace=*").body).as_array().size(), 2u);
  EXPECT_EQ(get("/v1/nodes?prefix=5").body, "[]");
}

TEST_F(Lists, IdsAreFoundByAnyBeginningHoweverItIsWritten) {
  fill();  // the node is 4d5caf4b-d73c-72f5-2336-5e153b9b3161
  for (const char* prefix : {"4", "4d5", "4D5C", "4d5caf4bd", "4d5caf4b-", "4D5CAF4BD73C72F5",
                             "4d5caf4b-d73c-72f5-2336", "4d5caf4bd73c72f523365e153b9b3161"}) {
    EXPECT_EQ(json::parse(get("/v1/nodes?prefix=" + std::string(prefix)).body).as_array().size(), 1u) << prefix;
    const json::object wanted{{"Prefix", prefix}, {"Context", "nodes"}};
    const Answer found = answer_of(ask("POST", "/v1/search", json::serialize(wanted)), prefix);
    EXPECT_EQ(json::parse(found.body).at("Matches").at("nodes").as_array().size(), 1u) << prefix;
  }
  EXPECT_EQ(get("/v1/nodes?prefix=4d5caf4bd73c72f523365e153b9b31611").body, "[]");
  EXPECT_EQ(get("/v1/node/4D5CAF4B-D73C-72F5-2336-5E153B9B3161").status, 200);
  EXPECT_EQ(get("/v1/node/4d5caf4bd73c72f523365e153b9b3161").status, 200);
  EXPECT_EQ(get("/v1/allocation/3F71A3A0-9580-12C0-35DB-B8290C6F6D12").status, 200);
  // Job IDs are matched exactly and never normalized.
  EXPECT_EQ(get("/v1/job/WEB").status, 404);
}

TEST_F(Lists, AMissingDirectoryIsKnownByTheErrorsCode) {
  fill();
  const Outcome outcome = ask("GET", "/v1/client/fs/ls/3f71a3a0-9580-12c0-35db-b8290c6f6d12?path=/x");
  ASSERT_TRUE(core::base::holds_alternative<ListFiles>(outcome));
  const auto& answer = core::base::get<ListFiles>(outcome).answer;
  EXPECT_EQ(answer({{}, {}, "open x: no such file or directory", world::ErrorCode::not_found}).status, 404);
  EXPECT_EQ(answer({{}, {}, "open not found: permission denied"}).status, 500);
}

TEST_F(Lists, NamesThatAreNoTextGiveValidJson) {
  fill();
  const std::string name = "caf\xe9.txt";
  const Outcome outcome = ask("GET", "/v1/client/fs/ls/3f71a3a0-9580-12c0-35db-b8290c6f6d12?path=/");
  ASSERT_TRUE(core::base::holds_alternative<ListFiles>(outcome));
  const Answer listed = core::base::get<ListFiles>(outcome).answer({{}, {{.name = name, .link = "\xff"}}, ""});
  const json::value file = json::parse(listed.body).at(0);
  EXPECT_EQ(file.at("Name"), "caf\xef\xbf\xbd.txt");
  EXPECT_EQ(file.at("NameBytes"), "Y2Fm6S50eHQ=");
  EXPECT_EQ(file.at("LinkTargetBytes"), "/w==");
  const Outcome stat = ask("GET", "/v1/client/fs/stat/3f71a3a0-9580-12c0-35db-b8290c6f6d12?path=/caf%e9.txt&pretty");
  ASSERT_TRUE(core::base::holds_alternative<ListFiles>(stat));
  EXPECT_EQ(json::parse(core::base::get<ListFiles>(stat).answer({{}, {{.name = name}}, ""}).body).at("Name"),
            "caf\xef\xbf\xbd.txt");
  // A program's last output appears in the task events of its allocation.
  state::UpdateAllocsFromClient report{{*view.held.alloc("3f71a3a0-9580-12c0-35db-b8290c6f6d12")}, {}, now.wall};
  model::TaskEvent& event = report.allocs[0].task_states["web"].events.emplace_back();
  event.type = "Terminated";
  event.message = "no \xfe";
  EXPECT_EQ(apply(report).error, "");
  boost::system::error_code error;
  json::parse(get("/v1/allocation/3f71a3a0-9580-12c0-35db-b8290c6f6d12").body, error);
  EXPECT_FALSE(error) << error.message();
}

}  // namespace
}  // namespace core::api::tests
