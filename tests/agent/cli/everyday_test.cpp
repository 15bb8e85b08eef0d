// Tests for simple commands: raw API calls, client settings, starting stopped jobs and deleting evaluations.
#include <gtest/gtest.h>
#include <filesystem>
#include <fstream>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* eval = "708a8a92-1686-4c2d-9d8a-1f0d4c0f8a11";

TEST(OperatorApi, SendsWhatIsTypedAndPrintsWhatComes) {
  Fake fake;
  fake.answer("GET /v1/jobs", "[]\n");
  fake.answer("POST /v1/search", "no", 400);
  EXPECT_EQ(fake.run({"operator", "api", "-filter", "ID == \"a b\"", "/v1/jobs?prefix=x"}), 0);
  EXPECT_EQ(fake.out, "[]\n");
  EXPECT_EQ(fake.asked[0], "GET http://127.0.0.1:4646/v1/jobs?prefix=x&filter=ID%20%3D%3D%20%22a%20b%22");
  fake.io.has_input = true;
  fake.io.read_all = [] { return std::string("{}"); };
  EXPECT_EQ(fake.run({"operator", "api", "-verbose", "127.0.0.1:1/v1/search"}), 0) << "as curl does";
  EXPECT_EQ(fake.out, "no");
  EXPECT_EQ(fake.asked[0], "POST http://127.0.0.1:1/v1/search");
  EXPECT_EQ(fake.bodies[0], "{}");
  EXPECT_NE(fake.err.find("< 400\n"), std::string::npos) << fake.err;
  EXPECT_EQ(fake.run({"operator", "api"}), 1);
  EXPECT_EQ(fake.run({"operator", "api", "-H", "none", "/v1/jobs"}), 1);
}

TEST(OperatorApi, SaysTheSameForCurlAndKeepsSecretsOfTheEnvironment) {
  Fake fake;
  fake.io.environment = {{"NOMAD_TOKEN", "secret"}, {"NOMAD_HTTP_AUTH", "me:too"}, {"NOMAD_NAMESPACE", "x"}};
  EXPECT_EQ(fake.run({"operator", "api", "-dryrun", "-X", "PUT", "-H", "A: it's", "/v1/system/gc"}), 0);
  EXPECT_EQ(fake.out,
            "curl \\\n  -X PUT \\\n  -H 'A: it'\\''s' \\\n  -H \"X-Nomad-Token: ${NOMAD_TOKEN}\" \\\n"
            "  -u \"$NOMAD_HTTP_AUTH\" \\\n  'http://127.0.0.1:4646/v1/system/gc?namespace=x'\n");
  EXPECT_TRUE(fake.asked.empty());
}

TEST(EvalDelete, WantsThePausedBrokerAndAsksBeforeMany) {
  Fake fake;
  fake.answer("GET /v1/operator/scheduler/configuration", R"({"SchedulerConfig":{"PauseEvalBroker":false}})");
  EXPECT_EQ(fake.run({"eval", "delete", eval}), 1);
  EXPECT_TRUE(fake.err.starts_with("Eval broker is not paused\n")) << fake.err;
  fake.answer("GET /v1/operator/scheduler/configuration", R"({"SchedulerConfig":{"PauseEvalBroker":true}})");
  fake.answer("GET /v1/evaluations", std::string(R"([{"ID":")") + eval + R"("}])");
  fake.answer("DELETE /v1/evaluations", R"({"Count":1})");
  EXPECT_EQ(fake.run({"eval", "delete", "708a"}), 0);
  EXPECT_EQ(fake.out, "Successfully deleted 1 evaluation\n");
  EXPECT_EQ(fake.bodies.back(), std::string(R"({"EvalIDs":[")") + eval + "\"]}");

  fake.answer("GET /v1/evaluations/count", R"({"Count":5})");
  fake.io.read_line = [] { return std::optional<std::string>("n"); };
  EXPECT_EQ(fake.run({"eval", "delete", "-filter", "Status == pending"}), 0);
  EXPECT_EQ(fake.out, "Are you sure you want to delete 5 evals? [y/N] Cancelling eval deletion\n");
  fake.answers("DELETE /v1/evaluations", {R"({"Count":3})", R"({"Count":2})", R"({"Count":9})"});
  EXPECT_EQ(fake.run({"eval", "delete", "-yes", "-filter", "Status == pending"}), 0);
  EXPECT_EQ(fake.out, "Successfully deleted 5 evaluations\n");
  EXPECT_EQ(fake.run({"eval", "delete"}), 1);
}

TEST(NodeSettings, ServersAndMetadata) {
  Fake fake;
  fake.answer("GET /v1/agent/servers", R"(["10.0.0.1:4647","10.0.0.2:4647"])");
  fake.answer("PUT /v1/agent/servers", "");
  EXPECT_EQ(fake.run({"node", "config", "-servers"}), 0);
  EXPECT_EQ(fake.out, "10.0.0.1:4647\n10.0.0.2:4647\n");
  EXPECT_EQ(fake.run({"client-config", "-update-servers", "a:1", "b"}), 0);
  EXPECT_EQ(fake.asked[0], "PUT http://127.0.0.1:4646/v1/agent/servers?address=a%3A1&address=b");
  EXPECT_EQ(fake.run({"node", "config"}), 1);

  fake.answer("POST /v1/client/metadata", "{}");
  EXPECT_EQ(fake.run({"node", "meta", "apply", "-unset", "a,b", "c=d=e", "f"}), 0);
  EXPECT_EQ(fake.bodies[0], R"({"NodeID":"","Meta":{"c":"d=e","f":"","a":null,"b":null}})");
  fake.answer("GET /v1/client/metadata", R"({"Meta":{"c":"d"},"Dynamic":{"a":null,"c":"d"},"Static":{"a":"1"}})");
  EXPECT_EQ(fake.run({"node", "meta", "read"}), 0);
  EXPECT_EQ(fake.out, "All Meta\nc = d\n\nDynamic Meta\na = <unset>\nc = d\n\nStatic Meta\na = 1\n");
}

TEST(JobStart, RegistersAStoppedJobAgain) {
  Fake fake;
  fake.answer("GET /v1/jobs", R"([{"ID":"web"}])");
  fake.answer("GET /v1/job/web", R"({"ID":"web","Name":"web","Stop":false})");
  EXPECT_EQ(fake.run({"job", "start", "web"}), 1);
  EXPECT_EQ(fake.err, "Job \"web\" has not been stopped\n");
  fake.answer("GET /v1/job/web", R"({"ID":"web","Name":"web","Stop":true,"JobModifyIndex":7})");
  fake.answer("PUT /v1/jobs", R"({"EvalID":"e1"})");
  EXPECT_EQ(fake.run({"start", "-detach", "web"}), 0);
  EXPECT_EQ(fake.out, "Job start successful\nEvaluation ID: e1\n");
  EXPECT_NE(fake.bodies.back().find(R"("Stop":false)"), std::string::npos) << fake.bodies.back();
}

TEST(JobDispatch, WaitsUntilTheJobIsOver) {
  Fake fake;
  fake.answer("GET /v1/jobs", R"([{"ID":"sums","ParameterizedJob":true}])");
  fake.answer("PUT /v1/job/sums/dispatch", R"({"DispatchedJobID":"sums/1","EvalID":"e1"})");
  fake.answer("GET /v1/evaluation/e1", R"({"ID":"e1","Status":"complete"})");
  fake.answer("GET /v1/evaluation/e1/allocations", "[]");
  fake.answers("GET /v1/job/sums%2F1", {R"({"Status":"running"})", R"({"Status":"dead"})"});
  fake.answers("GET /v1/job/sums%2F1/summary",
               {R"({"Summary":{"g":{"Running":1}}})", R"({"Summary":{"g":{"Complete":1}}})"});
  EXPECT_EQ(fake.run({"job", "dispatch", "-wait", "sums"}), 0) << fake.err;
  EXPECT_NE(fake.out.find("Task Group  Queued  Complete  Failed"), std::string::npos) << fake.out;
  fake.answer("GET /v1/job/sums%2F1/summary", R"({"Summary":{"g":{"Failed":1}}})");
  EXPECT_EQ(fake.run({"job", "dispatch", "-wait", "sums"}), 2);
}

TEST(Check, TellsByTheExitCode) {
  Fake fake;
  EXPECT_EQ(fake.run({"check"}), 2) << "nobody answers";
  fake.answer("GET /v1/agent/self", R"({"stats":{"nomad":{"server":"true"},"raft":{"num_peers":"2"}}})");
  EXPECT_EQ(fake.run({"check"}), 0);
  EXPECT_EQ(fake.run({"check", "-min-peers", "3"}), 2);
  fake.answer("GET /v1/agent/self",
              R"({"stats":{"client":{"known_servers":"a:1,b:1","heartbeat_ttl":"20s","last_heartbeat":"3s"}}})");
  EXPECT_EQ(fake.run({"check", "-min-servers", "2"}), 0) << fake.out;
  EXPECT_EQ(fake.run({"check", "-min-servers", "3"}), 2);
}

TEST(Enterprise, AnswersAsTheOpenEditionDoes) {
  Fake fake;
  EXPECT_EQ(fake.run({"quota", "list", "-json"}), 1);
  EXPECT_EQ(fake.err, "Error retrieving quotas: Unexpected response code: 501 (Nomad Enterprise only endpoint)\n");
  EXPECT_EQ(fake.run({"operator", "utilization"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Error generating bundle: ")) << fake.err;
  EXPECT_EQ(fake.run({"quota", "lst"}), 1);
}

class Files : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directories(folder); }
  void TearDown() override { std::filesystem::remove_all(folder); }
  std::string write(const std::string& name, const std::string& text) const {
    std::ofstream(folder / name) << text;
    return (folder / name).string();
  }
  static std::string read(const std::string& path) {
    std::ifstream file(path);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  std::filesystem::path folder = std::filesystem::temp_directory_path() / ("everyday" + std::to_string(getpid()));
};

TEST_F(Files, FmtRewritesWhatIsNotInCanonicalLayout) {
  Fake fake;
  const std::string crooked = write("a.nomad", "a=1\nbb=2\n");
  const std::string straight = write("b.hcl", "a = 1\n");
  write("c.txt", "a=1");
  EXPECT_EQ(fake.run({"fmt", "-check", folder.string()}), 1);
  EXPECT_EQ(fake.out, crooked + "\n");
  EXPECT_EQ(read(crooked), "a=1\nbb=2\n");
  EXPECT_EQ(fake.run({"fmt", folder.string()}), 0);
  EXPECT_EQ(read(crooked), "a  = 1\nbb = 2\n");
  EXPECT_EQ(fake.run({"fmt", "-check", crooked, straight}), 0);
  EXPECT_EQ(fake.out, "");
  const std::string broken = write("d.hcl", "a = [\n");
  EXPECT_EQ(fake.run({"fmt", broken}), 1);
  EXPECT_NE(fake.err.find("d.hcl"), std::string::npos) << fake.err;
  EXPECT_EQ(read(broken), "a = [\n");
  EXPECT_EQ(fake.run({"fmt", (folder / "c.txt").string()}), 1);
  EXPECT_EQ(fake.run({"fmt", (folder / "none.hcl").string()}), 1);
  fake.io.read_all = [] { return std::string("a=1"); };
  EXPECT_EQ(fake.run({"fmt", "-"}), 0);
  EXPECT_EQ(fake.out, "a = 1");
}

TEST_F(Files, ConfigValidateSaysWhatAnAgentWouldRefuse) {
  Fake fake;
  EXPECT_EQ(fake.run({"config", "validate", write("a.hcl", "data_dir = \"/tmp/a\"\nserver {\n  enabled = true\n}\n")}),
            0)
      << fake.err;
  EXPECT_TRUE(fake.out.ends_with("Configuration is valid!\n"));
  EXPECT_EQ(fake.run({"config", "validate", write("b.hcl", "data_dri = \"/tmp/a\"\n")}), 1);
  EXPECT_NE(fake.err.find("data_dri"), std::string::npos) << fake.err;
  EXPECT_EQ(fake.run({"config", "validate"}), 1);
}

}  // namespace
}  // namespace tests::cli
