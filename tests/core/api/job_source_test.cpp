// A job's source is stored with its version and deleted with it.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class JobSource : public Api {
 protected:
  Answer submit(const std::string& meta, const std::string& submission) {
    return write("PUT", "/v1/jobs",
                 R"({"Job": {"ID": "web", "Name": "web", "Type": "batch", "Datacenters": ["dc1"], "Meta": {"v": ")" +
                     meta +
                     R"("}, "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "raw_exec",)"
                     R"("Config": {"command": "/bin/true"}}]}]}, "Submission": )" +
                     submission + "}");
  }
  json::value source(int version) {
    const Answer answer = get("/v1/job/web/submission?version=" + std::to_string(version));
    return answer.status == 200 ? json::parse(answer.body) : json::value(answer.body);
  }
};

TEST_F(JobSource, IsThatOfEachVersion) {
  EXPECT_EQ(submit("0", R"({"Source": "job \"web\" {}", "Format": "hcl2", "VariableFlags": {"x": "1"}})").status, 200);
  EXPECT_EQ(submit("1", R"({"Source": "second", "Format": "hcl2", "Variables": "y = 2"})").status, 200);
  EXPECT_EQ(submit("2", "null").status, 200);
  const json::value first = source(0);
  EXPECT_EQ(first.at("Source"), "job \"web\" {}");
  EXPECT_EQ(first.at("VariableFlags"), (json::object{{"x", "1"}}));
  EXPECT_EQ(first.at("JobID"), "web");
  EXPECT_EQ(source(1).at("Variables"), "y = 2");
  EXPECT_EQ(source(2), "job source not found");
  EXPECT_EQ(get("/v1/job/web/submission").status, 400);

  EXPECT_EQ(write("PUT", "/v1/job/web/revert", R"({"JobID": "web", "JobVersion": 0})").status, 200);
  EXPECT_EQ(source(3).at("Source"), "job \"web\" {}");

  EXPECT_EQ(write("DELETE", "/v1/job/web?purge=true").status, 200);
  EXPECT_EQ(source(0), "job source not found");
}

TEST_F(JobSource, SurvivesScalingStopsAndStarts) {
  submit("0", R"({"Source": "the file"})");
  int version = 0;
  const auto expect_source = [&](const Answer& change) {
    ASSERT_EQ(change.status, 200) << change.body;
    const json::value found = source(++version);
    ASSERT_TRUE(found.is_object()) << version;
    EXPECT_EQ(found.at("Source"), "the file");
    EXPECT_EQ(found.at("Version"), version);
  };
  // Create more job versions than the servers keep.
  for (int count = 2; count < 9; ++count)
    expect_source(
        write("PUT", "/v1/job/web/scale", R"({"Target": {"Group": "g"}, "Count": )" + std::to_string(count) + "}"));
  for (int round = 0; round < 5; ++round) {
    expect_source(write("DELETE", "/v1/job/web"));
    json::value job = json::parse(get("/v1/job/web").body);
    job.as_object()["Stop"] = false;
    expect_source(write("PUT", "/v1/jobs", json::serialize(json::object{{"Job", job}})));
  }
}

TEST_F(JobSource, IsThatOfTheVersionThatARollbackCopies) {
  submit("good", R"({"Source": "good"})");
  submit("bad", R"({"Source": "bad"})");
  apply(state::RegisterJob{*view.held.job_version("default", "web", 0), {}, {}, now.wall});
  EXPECT_EQ(source(2).at("Source"), "good");
}

TEST_F(JobSource, IsNotKeptWhereItIsTooLong) {
  const Answer answer = submit("0", R"({"Source": ")" + std::string(1'500'000, 'x') + R"("})");
  EXPECT_EQ(answer.status, 200);
  EXPECT_NE(answer.body.find("job source size of 1.5 MB exceeds maximum of 1.0 MB and will be discarded"),
            std::string::npos)
      << answer.body;
  EXPECT_EQ(source(0), "job source not found");
  EXPECT_EQ(submit("1", R"({"Source": 7})").status, 400);
}

}  // namespace
}  // namespace core::api::tests
