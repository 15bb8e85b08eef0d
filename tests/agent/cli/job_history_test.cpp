// Tests for `job allocs`, `job history` and `alloc stop`, and for invalid names.
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

const char* const two_versions = R"({"Versions": [
  {"ID": "web", "Version": 1, "Stable": false, "SubmitTime": 0}, {"ID": "web", "Version": 0, "Stable": true, "SubmitTime": 0}],
  "Diffs": [{"Type": "Edited", "ID": "web", "Fields": [{"Type": "Edited", "Name": "Priority", "Old": "50", "New": "60"}]}]})";

TEST(JobHistory, ShowsTheVersionsAndWhatTheyChanged) {
  Fake fake;
  fake.answer("GET /v1/jobs", R"([{"ID": "web"}, {"ID": "web-2"}])");
  fake.answer("GET /v1/job/web/versions", two_versions);
  EXPECT_EQ(fake.run({"job", "history", "web"}), 0);
  EXPECT_TRUE(fake.out.starts_with("Version     = 1\nStable      = false\nSubmit Date =")) << fake.out;
  EXPECT_NE(fake.out.find("\n\nVersion     = 0\nStable      = true\n"), std::string::npos) << fake.out;
  EXPECT_EQ(fake.run({"job", "history", "-p", "-version", "1", "web"}), 0);
  EXPECT_NE(fake.out.find("\"50\" => \"60\""), std::string::npos) << fake.out;
  EXPECT_EQ(fake.out.find("Version     = 0"), std::string::npos) << fake.out;
  EXPECT_TRUE(fake.asked.back().ends_with("/v1/job/web/versions?diffs=true")) << fake.asked.back();
  EXPECT_EQ(fake.run({"job", "history", "-version=7", "web"}), 1);
  EXPECT_EQ(fake.run({"job", "history", "-json", "-version=0", "web"}), 0);
  EXPECT_NE(fake.out.find("\"Version\": 0"), std::string::npos);
  EXPECT_EQ(fake.run({"job", "history", "-json", "-p", "web"}), 1);
}

TEST(JobHistory, ShowsTheNamesOfVersions) {
  Fake fake;
  fake.answer("GET /v1/jobs", R"([{"ID": "web"}])");
  fake.answer(
      "GET /v1/job/web/versions",
      R"({"Versions": [{"ID": "web", "Version": 3, "VersionTag": {"Name": "golden", "Description": "it held"}}]})");
  EXPECT_EQ(fake.run({"job", "history", "-p", "-diff-tag", "golden", "web"}), 0);
  EXPECT_NE(fake.out.find("\nTag Name        = golden\nTag Description = it held"), std::string::npos) << fake.out;
  EXPECT_TRUE(fake.asked.back().ends_with("?diff_tag=golden&diffs=true")) << fake.asked.back();
  EXPECT_EQ(fake.run({"job", "history", "-diff-version", "2", "web"}), 1);
}

TEST(JobTag, NamesTheNewestVersionUnlessAnotherIsGiven) {
  Fake fake;
  fake.answer("GET /v1/jobs", R"([{"ID": "web"}])");
  fake.answer("GET /v1/job/web", R"({"ID": "web", "Version": 3})");
  fake.answer("PUT /v1/job/web/versions/golden%20one/tag", "{}");
  fake.answer("DELETE /v1/job/web/versions/golden%20one/tag", "{}");
  EXPECT_EQ(fake.run({"job", "tag", "apply", "-name", "golden one", "-description", "it held", "web"}), 0);
  EXPECT_EQ(fake.out, "Job version 3 tagged with name \"golden one\"\n");
  EXPECT_EQ(fake.bodies.back(), R"({"Version":3,"Description":"it held"})");
  EXPECT_EQ(fake.run({"job", "tag", "apply", "-name", "golden one", "-version=1", "web"}), 0);
  EXPECT_NE(fake.bodies.back().find(R"("Version":1)"), std::string::npos);
  EXPECT_EQ(fake.run({"job", "tag", "apply", "-name", "golden one", "-version=x", "web"}), 1);
  EXPECT_EQ(fake.run({"job", "tag", "apply", "web"}), 1);
  EXPECT_EQ(fake.run({"job", "tag", "unset", "-name", "golden one", "web"}), 0);
  EXPECT_EQ(fake.out, "Tag \"golden one\" removed from job \"web\"\n");
}

TEST(JobAllocs, ListsThem) {
  Fake fake;
  fake.answer("GET /v1/jobs", R"([{"ID": "web"}])");
  fake.answer("GET /v1/job/web/allocations",
              R"([{"ID": "3f71a3a0-9580-12c0-35db-b8290c6f6d12", "TaskGroup": "g", "ClientStatus": "running"}])");
  EXPECT_EQ(fake.run({"job", "allocs", "-all", "we"}), 0);
  EXPECT_NE(fake.out.find("3f71a3a0"), std::string::npos) << fake.out;
  EXPECT_TRUE(fake.asked.back().ends_with("allocations?all=true"));
}

TEST(AllocStatus, SaysWhenItIsPlacedAnew) {
  Fake fake;
  fake.answer("GET /v1/allocations", R"([{"ID": "3f71a3a0-9580"}])");
  fake.answer("GET /v1/allocation/3f71a3a0-9580",
              R"({"ID": "3f71a3a0-9580", "ClientStatus": "failed", "FollowupEvalID": "e1"})");
  fake.answer("GET /v1/evaluation/e1", R"({"ID": "e1", "WaitUntil": "2026-11-22T12:16:42Z"})");
  EXPECT_EQ(fake.run({"alloc", "status", "3f71"}), 0);
  EXPECT_NE(fake.out.find("Reschedule Eligibility = 5s from now\n"), std::string::npos) << fake.out;
}

const char* const two_allocs = R"([{"ID": "3f71a3a0-9580-12c0-35db-b8290c6f6d12"},
                                   {"ID": "3f7bbbbb-9580-12c0-35db-b8290c6f6d12"}])";

TEST(AllocStop, TellsTheEvaluationAndSkipsTheDelayWhereAsked) {
  Fake fake;
  fake.answer("GET /v1/allocations", two_allocs);
  fake.answer("GET /v1/allocation/3f71a3a0-9580-12c0-35db-b8290c6f6d12", R"({"Job": {"Type": "service"}})");
  fake.answer("PUT /v1/allocation/3f71a3a0-9580-12c0-35db-b8290c6f6d12/stop", R"({"EvalID": "e1"})");
  EXPECT_EQ(fake.run({"alloc", "stop", "-detach", "-no-shutdown-delay", "3f71"}), 0);
  EXPECT_EQ(fake.out, "e1\n");
  EXPECT_TRUE(fake.asked.back().ends_with("/stop?no_shutdown_delay=true")) << fake.asked.back();
}

TEST(AllocStop, LeavesBatchWorkToItsReschedulePolicy) {
  Fake fake;
  fake.answer("GET /v1/allocations", two_allocs);
  fake.answer("GET /v1/allocation/3f71a3a0-9580-12c0-35db-b8290c6f6d12", R"({"Job": {"Type": "batch"}})");
  fake.answer("PUT /v1/allocation/3f71a3a0-9580-12c0-35db-b8290c6f6d12/stop", R"({"EvalID": "e1"})");
  EXPECT_EQ(fake.run({"alloc", "stop", "-detach", "3f71"}), 0);
  EXPECT_TRUE(fake.asked.back().ends_with("/stop?reschedule=true")) << fake.asked.back();
}

TEST(Lookup, FindsIdsByAnyBeginning) {
  Fake fake;
  fake.answer("GET /v1/allocations", two_allocs);
  fake.answer("GET /v1/allocation/3f71a3a0-9580-12c0-35db-b8290c6f6d12",
              R"({"ID": "3f71a3a0-9580-12c0-35db-b8290c6f6d12"})");
  for (const char* prefix : {"3f71a", "3F71A3A0-9", "3f71a3a09580", "3f71a3a0-9580-12c0-35db-b8290c6f6d12"})
    EXPECT_EQ(fake.run({"alloc", "status", prefix}), 0) << prefix << fake.err;
  EXPECT_EQ(fake.run({"alloc", "status", "3f7"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Prefix matched multiple allocations")) << fake.err;
  EXPECT_EQ(fake.run({"alloc", "status", "3f72"}), 1);
  EXPECT_TRUE(fake.err.starts_with("No allocation(s) with prefix")) << fake.err;
}

TEST(UnknownCommands, AreToldFromThoseThatOnlyNomadHas) {
  Fake fake;
  EXPECT_EQ(fake.run({"windows", "service"}), 127);
  EXPECT_TRUE(fake.err.starts_with(
      "The command \"windows\" exists in HashiCorp's Nomad but is not supported by this program.\n"))
      << fake.err;
  EXPECT_EQ(fake.run({"alloc", "lgos"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Unknown command \"alloc lgos\". Did you mean \"alloc logs\"?\n")) << fake.err;
  EXPECT_EQ(fake.run({"job"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Usage: nomad job")) << fake.err;
}

}  // namespace
}  // namespace tests::cli
