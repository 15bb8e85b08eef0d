// Tests that -t and -json use the fields of Nomad's Go structs, and that -output prints an editable job.
#include <gtest/gtest.h>

#include <string>

#include <boost/json/parse.hpp>

#include "agent/cli/output/go_data.hpp"
#include "core/jobspec/api_json.hpp"
#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

std::string rendered(const std::string& node, const std::string& words) {
  Fake fake;
  fake.answer("GET /v1/nodes", "[" + node + "]");
  fake.run({"node", "status", "-t", "{{range .}}" + words + "{{end}}"});
  return fake.both.substr(0, fake.both.size() - 1);
}

TEST(TemplateData, AMapMayLackAKeyAndAStructMayNot) {
  const std::string node =
      R"({"Meta":null,"Attributes":{"a":"b"},"Config":{"x":{}},"Events":null,"Drivers":{"exec":{}}})";
  EXPECT_EQ(rendered(node, "{{.Meta.rack}} {{.Attributes.c}} {{.Config.x.y}} {{.Drivers.java}} {{len .Events}}"),
            "<no value> <no value> <no value> <no value> 0");
  EXPECT_EQ(rendered(node, R"(<{{index .Meta "x"}}> {{eq (index .Attributes "x") ""}})"), "<> true");
  EXPECT_EQ(rendered(R"({"Env":null,"Wait":0})", "{{.Env.X}} {{len .Env}} {{.Wait}}"), "<no value> 0 0s");
  EXPECT_EQ(rendered(node, "{{if .Meta.rack}}yes{{else}}no{{end}}"), "no");
  EXPECT_TRUE(rendered(node, "{{.Drivers.exec.Helthy}}").ends_with("map has no entry for key \"Helthy\""));
}

TEST(TemplateData, HasGosTimesAndDurations) {
  const std::string node = R"({"Deadline":90000000000,"StartedAt":"2026-01-02T03:04:05.5Z","FinishedAt":null,
                               "ExpirationTime":null,"Meta":{"StartedAt":"2026-01-02T03:04:05Z"}})";
  EXPECT_EQ(
      rendered(node,
               R"({{.Deadline}} {{.Deadline.Minutes}} {{printf "%d %s" .Deadline .Deadline}} {{gt .Deadline 1}})"),
      "1m30s 1.5 90000000000 1m30s true");
  EXPECT_EQ(rendered(node, R"({{.StartedAt}}|{{.StartedAt.Format "Jan 2"}}|{{.StartedAt.Unix}}|{{.Meta.StartedAt}})"),
            "2026-01-02 03:04:05.5 +0000 UTC|Jan 2|1767323045|2026-01-02T03:04:05Z");
  EXPECT_EQ(rendered(node, "{{.FinishedAt}} {{.FinishedAt.IsZero}} {{if .ExpirationTime}}ends{{end}}"),
            "0001-01-01 00:00:00 +0000 UTC true ");
  EXPECT_EQ(rendered(node, "{{toJSON .StartedAt}} {{toJSON .Deadline}}"), "\"2026-01-02T03:04:05.5Z\" 90000000000");
}

TEST(TemplateData, HasTheFieldsThatTheApiLeavesOut) {
  Fake fake;
  fake.answer("GET /v1/evaluations", R"([{"ID":"a","NextEval":"b"}])");
  EXPECT_EQ(
      fake.run({"eval", "list", "-t", "{{range .}}<{{.BlockedEval}}> {{.NextEval}} {{len .FailedTGAllocs}}{{end}}"}),
      0);
  EXPECT_EQ(fake.both, "<> b 0\n");
}

TEST(JsonOutput, AnAllocationHasNoListWhereGoDecodesAMap) {
  const boost::json::value alloc = agent::cli::with_all_alloc_fields(boost::json::parse(R"({"ID":"a"})"));
  EXPECT_TRUE(alloc.at("Services").is_null());
  EXPECT_EQ(alloc.at("FollowupEvalID"), "");
}

TEST(JobOutput, LeavesWhatIsInheritedToWhoeverReadsIt) {
  Fake fake;
  fake.io.read_all = [] {
    return std::string(R"(job "a" {
      update { min_healthy_time = "1s" }
      group "g" {
        restart { attempts = 7 }
        task "t" { driver = "exec" }
      }
    })");
  };
  ASSERT_EQ(fake.run({"job", "run", "-output", "-"}), 0) << fake.both;
  boost::json::value output = boost::json::parse(fake.out);
  output.at("Job").at("Update").as_object()["Canary"] = 1;
  const auto job = core::jobspec::job_from_json(output.as_object());
  ASSERT_TRUE(job) << job.error();
  const core::model::TaskGroup& group = job->task_groups.at(0);
  EXPECT_EQ(group.update->canary, 1);
  EXPECT_EQ(group.update->min_healthy_time, std::chrono::seconds(1));
  EXPECT_EQ(group.tasks.at(0).restart_policy->attempts, 7);
}

TEST(JobOutput, HasWhatHashiCorpsServersNeedToFillInDefaults) {
  Fake fake;
  fake.io.read_all = [] {
    return std::string(R"(job "a" {
      periodic { crons = ["@daily"] }
      task "t" {
        env { EMPTY = "" }
        template { destination = "x" }
      }
    })");
  };
  ASSERT_EQ(fake.run({"job", "run", "-output", "-"}), 0) << fake.both;
  const boost::json::value output = boost::json::parse(fake.out);
  EXPECT_EQ(output.at_pointer("/Job/Periodic/SpecType"), "cron");
  EXPECT_TRUE(output.at_pointer("/Job/TaskGroups/0/Tasks/0/Templates/0/ChangeMode").is_null());
  EXPECT_EQ(output.at_pointer("/Job/TaskGroups/0/Tasks/0/Env/EMPTY"), "");
}

}  // namespace
}  // namespace tests::cli
