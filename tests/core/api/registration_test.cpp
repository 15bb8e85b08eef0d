// Tests the options of job register and stop requests.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class Registration : public Api {
 protected:
  static json::object job(std::int64_t count) {
    const json::object task{{"Name", "t"},
                            {"Driver", "raw_exec"},
                            {"Config", {{"command", "/bin/true"}}},
                            {"Resources", {{"CPU", 100 * count}}}};
    return {{"ID", "hello"},
            {"Datacenters", json::array{"dc1"}},
            {"TaskGroups", json::array{json::object{{"Name", "g"}, {"Count", count}, {"Tasks", json::array{task}}}}}};
  }
  Answer post(const json::object& body, const std::string& target = "/v1/jobs") {
    return write("POST", target, json::serialize(body));
  }
  state::Ref<model::Job> stored() { return view.held.job("default", "hello"); }
};

TEST_F(Registration, OfAStoppedJobLeavesItStopped) {
  auto stopped = job(1);
  stopped["Stop"] = true;
  EXPECT_EQ(post({{"Job", stopped}}).status, 200);
  EXPECT_TRUE(stored()->stop);
  EXPECT_EQ(post({{"Job", job(1)}}).status, 200);
  EXPECT_FALSE(stored()->stop);
}

TEST_F(Registration, PreservesCountsAndResourcesWhereAsked) {
  EXPECT_EQ(post({{"Job", job(2)}, {"PreserveCounts", true}}).status, 200);
  EXPECT_EQ(post({{"Job", job(3)}, {"PreserveCounts", true}}).status, 200);
  EXPECT_EQ(stored()->task_groups.at(0).count, 2);
  EXPECT_EQ(stored()->task_groups.at(0).tasks.at(0).resources->cpu, 300);
  EXPECT_EQ(post({{"Job", job(5)}, {"PreserveResources", true}}).status, 200);
  EXPECT_EQ(stored()->task_groups.at(0).count, 5);
  EXPECT_EQ(stored()->task_groups.at(0).tasks.at(0).resources->cpu, 300);
  EXPECT_EQ(post({{"Job", job(1)}, {"PreserveCounts", "yes"}}).status, 400);
}

TEST_F(Registration, OfAJobAsItWasReadChangesNothing) {
  for (const char* const type : {"service", "batch", "system", "sysbatch"}) {
    auto written = job(1);
    written["ID"] = type;
    written["Type"] = type;
    ASSERT_EQ(post({{"Job", written}}).status, 200) << type;
    const json::value read = json::parse(core::base::get<Answer>(ask("GET", std::string("/v1/job/") + type)).body);
    const Answer again = post({{"Job", read}});
    EXPECT_EQ(again.status, 200) << type << again.body;
    EXPECT_EQ(view.held.job("default", type)->version, 0U) << type;
  }
}

TEST_F(Registration, OfATasksScalingPolicyThatNomadHasCompletedChangesNothing) {
  const auto with_policy = [](const json::object& policy) {
    json::object out = job(1);
    out["TaskGroups"].at(0).at("Tasks").at(0).as_object()["ScalingPolicies"] = json::array{policy};
    return json::object{{"Job", out}};
  };
  const json::object target{{"Namespace", "default"}, {"Job", "hello"}, {"Group", "g"}, {"Task", "t"}};
  ASSERT_EQ(post(with_policy({{"Type", "vertical_cpu"}, {"Max", 500}, {"Min", 0}, {"Target", target}})).status, 200);
  ASSERT_EQ(post(with_policy({{"Type", "vertical_cpu"}, {"Max", 500}})).status, 200);
  EXPECT_EQ(stored()->version, 0U);
}

TEST_F(Registration, VersionsHaveNamesAndAreComparedByThem) {
  for (int count = 1; count < 4; ++count) post({{"Job", job(count)}});
  const std::string tag = "/v1/job/hello/versions/all%20is%20well/tag";
  const Answer tagged = write("PUT", tag, R"({"Version": 0, "Description": "before the sale"})");
  EXPECT_EQ(tagged.status, 200) << tagged.body;
  EXPECT_NE(tagged.body.find(R"("Name":"all is well","Description":"before the sale")"), std::string::npos)
      << tagged.body;
  EXPECT_EQ(view.held.job_version("default", "hello", 0)->version_tag->name, "all is well");
  EXPECT_EQ(write("PUT", tag, R"({"Version": 2})").status, 400);
  EXPECT_EQ(write("PUT", tag, R"({"Version": 2, "Latest": true})").status, 400);
  const auto versions = [&](const std::string& query) {
    return core::base::get<Answer>(ask("GET", "/v1/job/hello/versions?diffs=true" + query));
  };
  const auto diffs = [&](const std::string& query) {
    return json::parse(versions(query).body).at("Diffs").as_array().size();
  };
  EXPECT_EQ(diffs(""), 2U);
  EXPECT_EQ(diffs("&diff_tag=all%20is%20well"), 3U);
  EXPECT_EQ(diffs("&diff_version=1"), 3U);
  EXPECT_EQ(versions("&diff_version=9").status, 404);
  EXPECT_EQ(write("DELETE", tag, "").status, 200);
  EXPECT_FALSE(view.held.job_version("default", "hello", 0)->version_tag);
  EXPECT_EQ(core::base::get<Answer>(ask("DELETE", tag)).status, 404);
}

TEST_F(Registration, PreservedCountsAreThoseOfTheNewestJob) {
  post({{"Job", job(2)}});
  Outcome outcome = ask("POST", "/v1/jobs", json::serialize(json::object{{"Job", job(9)}, {"PreserveCounts", true}}));
  ASSERT_TRUE(core::base::holds_alternative<Write>(outcome));
  post({{"Job", job(4)}});
  EXPECT_NE(apply(core::base::get<Write>(outcome).command).error, "");
  EXPECT_TRUE(core::base::get<Write>(outcome).again_when_refused);
}

TEST_F(Registration, PreservesNothingOfAJobThatIsPurgedMeanwhile) {
  post({{"Job", job(2)}});
  const json::object body{{"Job", job(9)}, {"PreserveCounts", true}, {"EnforceIndex", true}, {"JobModifyIndex", 0}};
  Outcome outcome = ask("POST", "/v1/jobs", json::serialize(body));
  ASSERT_EQ(write("DELETE", "/v1/job/hello?purge=true", "").status, 200);
  ASSERT_EQ(apply(core::base::get<Write>(outcome).command).error, "");
  EXPECT_EQ(stored()->task_groups.at(0).count, 9);
}

TEST_F(Registration, GoesToTheNamespaceThatTheQueryNamesFirst) {
  auto elsewhere = job(1);
  elsewhere["Namespace"] = "other";
  EXPECT_EQ(post({{"Job", elsewhere}}).body, "job \"hello\" is in nonexistent namespace \"other\"");
  EXPECT_EQ(post({{"Job", elsewhere}}, "/v1/jobs?namespace=default").status, 200);
  EXPECT_EQ(post({{"Job", elsewhere}, {"Namespace", "default"}}).status, 200);
  EXPECT_EQ(post({{"Job", job(1)}}, "/v1/job/hello?namespace=third").body,
            "job \"hello\" is in nonexistent namespace \"third\"");
  EXPECT_EQ(post({{"Job", job(1)}, {"Namespace", "fourth"}}).body,
            "job \"hello\" is in nonexistent namespace \"fourth\"");
}

TEST_F(Registration, GoesToTheRegionThatTheRequestNames) {
  const auto outcome = ask("POST", "/v1/jobs", json::serialize(json::object{{"Job", job(1)}, {"Region", "far"}}));
  ASSERT_TRUE(core::base::holds_alternative<ToRegion>(outcome));
  EXPECT_EQ(core::base::get<ToRegion>(outcome).region, "far");
  auto elsewhere = job(1);
  elsewhere["Region"] = "far";
  EXPECT_EQ(post({{"Job", elsewhere}}, "/v1/jobs?region=global").status, 200);
  EXPECT_EQ(stored()->region, "global");
}

TEST_F(Registration, NeverChangesAJobsType) {
  post({{"Job", job(1)}});
  auto batch = job(1);
  batch["Type"] = "batch";
  EXPECT_EQ(post({{"Job", batch}}).body, "cannot update job from type \"service\" to \"batch\"");
}

TEST_F(Registration, AStopMaySkipTheShutdownDelay) {
  fill();
  const std::string id = "3f71a3a0-9580-12c0-35db-b8290c6f6d12";
  ASSERT_FALSE(view.held.alloc(id)->client_terminal());
  write("DELETE", "/v1/job/web?no_shutdown_delay=true");
  EXPECT_EQ(view.held.alloc(id)->desired_transition.no_shutdown_delay, true);
  EXPECT_TRUE(view.held.job("default", "web")->stop);
  EXPECT_EQ(write("DELETE", "/v1/job/web?purge=maybe").status, 400);
  EXPECT_NE(view.held.job("default", "web"), nullptr);
}

TEST_F(Registration, GivesASystemJobTheUpdateBlockOfAService) {
  auto system = job(1);
  system["Type"] = "system";
  post({{"Job", system}});
  EXPECT_EQ(stored()->task_groups.at(0).update.value().max_parallel, 1);
  system["Update"] = json::object{{"MaxParallel", 0}};
  post({{"Job", system}});
  EXPECT_EQ(stored()->task_groups.at(0).update.value().max_parallel, 0);
}

TEST_F(Registration, DispatchesWithOneTokenAtTheSameTimeMakeOneJob) {
  auto parent = job(1);
  parent["Type"] = "batch";
  parent["ParameterizedJob"] = json::object{};
  ASSERT_EQ(post({{"Job", parent}}).status, 200);
  const std::string target = "/v1/job/hello/dispatch?idempotency_token=order-1";
  const std::size_t jobs = view.held.job_count();
  const Outcome slower = ask("POST", target, "{}");
  const Answer first = write("POST", target, "{}");
  const auto applied = apply(core::base::get<Write>(slower).command);
  const Answer second = core::base::get<Write>(slower).answer(index, applied, view.held);
  EXPECT_EQ(view.held.job_count(), jobs + 1);
  ASSERT_EQ(second.status, 200);
  EXPECT_EQ(json::parse(second.body).at("DispatchedJobID"), json::parse(first.body).at("DispatchedJobID"));
}

TEST_F(Registration, OfTwoNewJobsWithOneIdAndDifferentTypesKeepsTheFirst) {
  auto batch = job(1);
  batch["Type"] = "batch";
  const Outcome late = ask("POST", "/v1/jobs", json::serialize(json::object{{"Job", batch}}));
  ASSERT_EQ(post({{"Job", job(1)}}).status, 200);
  EXPECT_NE(apply(core::base::get<Write>(late).command).error, "");
  EXPECT_TRUE(core::base::get<Write>(late).again_when_refused);
  EXPECT_EQ(stored()->type, "service");
}

}  // namespace
}  // namespace core::api::tests
