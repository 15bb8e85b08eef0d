// `job run` and `job tag apply` against servers of 0.5.0, which do not store an update that waits as a version.
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

/// Version 0 has succeeded, and an update waits until its evaluation has `last_fields`.
void answer_as_old_server(Fake& fake, const std::string& type, const std::string& last_fields) {
  const auto eval = [&](const std::string& fields) {
    return fmt::format(R"({{"ID":"e1","JobID":"web","Type":"{}",{}}})", type, fields);
  };
  const std::string pending = eval(R"("Status":"pending","StatusDescription":"waiting","JobModifyIndex":5)");
  fake.io.read_all = [type] { return fmt::format(R"({{"Job":{{"ID":"web","Type":"{}"}}}})", type); };
  fake.answer("PUT /v1/jobs", R"({"EvalID":"e1","JobModifyIndex":5})");
  fake.answers("GET /v1/evaluation/e1", {pending, pending, eval(last_fields)});
  fake.answer("GET /v1/evaluation/e1/allocations", "[]");
  fake.answer("GET /v1/job/web/gate",
              R"({"Stage":"dependency","IsUpdate":true,"EvalID":"e1","Description":"It waits"})");
  fake.answer("GET /v1/job/web/versions", R"({"Versions":[{"Version":0,"JobModifyIndex":5}]})");
  fake.answer("GET /v1/job/web/runs", R"({"Run":{"Result":"succeeded"},"Runs":[]})");
}

constexpr const char* discarded = R"("Status":"canceled","StatusDescription":"canceled","JobModifyIndex":5)";

TEST(JobRunWithOldServers, FailsIfTheUpdateOfAServiceIsDiscarded) {
  Fake fake;
  answer_as_old_server(fake, "service", discarded);
  EXPECT_EQ(fake.run({"job", "run", "-json", "-"}), 1) << fake.both;
  EXPECT_TRUE(fake.err.contains("discarded")) << fake.both;
}

TEST(JobRunWithOldServers, DoesNotTakeTheResultOfTheOlderVersion) {
  Fake fake;
  answer_as_old_server(fake, "batch", discarded);
  EXPECT_EQ(fake.run({"job", "run", "-wait", "-json", "-"}), 4) << fake.both;
}

TEST(JobRunWithOldServers, SucceedsOnceTheUpdateHasRun) {
  for (const std::string type : {"service", "batch"}) {
    Fake fake;
    answer_as_old_server(fake, type, R"("Status":"complete","SnapshotIndex":9,"JobModifyIndex":9)");
    fake.answer("GET /v1/job/web/versions",
                R"({"Versions":[{"Version":1,"JobModifyIndex":9,"Priority":60},{"Version":0,"JobModifyIndex":5}]})");
    EXPECT_EQ(fake.run({"job", "run", type == "batch" ? "-wait" : "-verbose", "-json", "-"}), 0) << fake.both;
  }
}

TEST(JobTagWithOldServers, SaysThatTheUpdateIsNotTagged) {
  Fake fake;
  answer_as_old_server(fake, "service", discarded);
  fake.answer("GET /v1/jobs", R"([{"ID":"web"}])");
  fake.answer("GET /v1/job/web", R"({"ID":"web","Version":0})");
  fake.answer("PUT /v1/job/web/versions/two/tag", "{}");
  EXPECT_EQ(fake.run({"job", "tag", "apply", "-name", "two", "web"}), 0) << fake.both;
  EXPECT_EQ(fake.err, "It waits. The tag names the current version instead.\n");
}

}  // namespace
}  // namespace tests::cli
