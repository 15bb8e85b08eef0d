// Tests that responses used by other tools and Nomad's web UI match Nomad 2.0.
#include "core/api/allocs/content_type.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

const std::string job_file = R"(job "say" {
  type = "batch"
  ui {
    link {
      label = "a"
      url   = "https://example.test/"
    }
  }
  reschedule { attempts = 0 }
  group "g" {
    scaling { max = 3 }
    network {
      port "http" {}
    }
    service { port = "http" }
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      resources { cpu = 20 }
      identity { env = true }
      template {
        data        = "x"
        destination = "local/x"
      }
      action "hi" { command = "/bin/echo" }
    }
  }
})";

class Tools : public Api {
 protected:
  json::value send(const std::string& path, const json::object& body) {
    const Answer answer = write("POST", path, json::serialize(body));
    EXPECT_EQ(answer.status, 200) << path << ": " << answer.body;
    return answer.status == 200 ? json::parse(answer.body) : json::value();
  }
  json::value parsed(bool canonicalize) {
    return send("/v1/jobs/parse", {{"JobHCL", job_file}, {"Canonicalize", canonicalize}});
  }
  json::value read(const std::string& path) { return json::parse(get(path).body); }
  std::string file_route(const std::string& what, const std::string& query) {
    return "/v1/client/fs/" + what + "/013d598a-b28f-452a-a784-e2ca1668756f?" + query;
  }
};

TEST_F(Tools, AParsedJobHasNullForWhatItsFileLeavesOut) {
  const json::value job = parsed(false);
  for (const char* const unset : {"/NodePool", "/Priority", "/Update", "/Migrate", "/Stop", "/Reschedule/Delay",
                                  "/TaskGroups/0/RestartPolicy", "/TaskGroups/0/Tasks/0/Resources/MemoryMB"})
    EXPECT_TRUE(job.at_pointer(unset).is_null()) << unset;
  EXPECT_EQ(job.at_pointer("/Reschedule/Attempts"), 0);
  EXPECT_EQ(job.at_pointer("/TaskGroups/0/Tasks/0/User"), "");
}

TEST_F(Tools, AParsedJobIsTheSameJobWithAndWithoutItsDefaults) {
  send("/v1/jobs", {{"Job", parsed(false)}});
  send("/v1/jobs", {{"Job", parsed(true)}});
  EXPECT_EQ(read("/v1/job/say").at("Version"), 0) << get("/v1/job/say/versions?diffs=true").body;
}

TEST_F(Tools, ActionsLinksAndTagsHaveNomadsFields) {
  json::value job = parsed(true);
  send("/v1/jobs", {{"Job", job}});
  EXPECT_EQ(read("/v1/job/say/actions").at(0).at("Command"), "/bin/echo");
  EXPECT_EQ(read("/v1/job/say").at_pointer("/UI/Links/0/Url"), "https://example.test/");
  send("/v1/job/say/versions/golden/tag", {{"Version", 0}});
  EXPECT_FALSE(read("/v1/job/say").at("VersionTag").as_object().contains("Kept"));
  job.as_object()["Priority"] = 60;
  send("/v1/jobs", {{"Job", job}});
  EXPECT_EQ(read("/v1/job/say/versions?diffs=true").at_pointer("/Diffs/0/Objects"), nullptr);
}

TEST_F(Tools, AJobsScalingPolicyHasItsNamespaceInItsTargetOnly) {
  send("/v1/jobs", {{"Job", parsed(true)}});
  const json::value scaling = read("/v1/job/say").at_pointer("/TaskGroups/0/Scaling");
  EXPECT_EQ(scaling.at("Namespace"), "");
  EXPECT_EQ(scaling.at("Target").at("Namespace"), "default");
}

TEST_F(Tools, ScalingPoliciesAreSearched) {
  send("/v1/jobs", {{"Job", parsed(true)}});
  const json::value id = read("/v1/scaling/policies").at(0).at("ID");
  const auto found = [&](std::string_view prefix) {
    return send("/v1/search", {{"Prefix", prefix}, {"Context", "scaling_policy"}}).at("Matches").at("scaling_policy");
  };
  EXPECT_EQ(found(id.as_string().subview(0, 4)), json::array(1, id));
  EXPECT_EQ(found("zz"), json::array());
  EXPECT_EQ(send("/v1/search/fuzzy", {{"Text", "zz"}}).at("Matches").at("evals"), json::array());
}

TEST_F(Tools, ANodeHasEmptyObjectsAndNotNull) {
  fill();
  EXPECT_EQ(read("/v1/nodes").at(0).at("HostVolumes"), json::object());
  for (const char* const name : {"HostVolumes", "CSINodePlugins", "CSIControllerPlugins"})
    EXPECT_EQ(read("/v1/node/" + view.own_node->id).at(name), json::object()) << name;
}

TEST_F(Tools, AFileHasAContentType) {
  fill();
  const auto stat = core::base::get<ListFiles>(ask("GET", file_route("stat", "path=alloc/log")));
  const auto head = stat.then_read({.files = {{.name = "log", .size = 6}}});
  ASSERT_TRUE(head);
  EXPECT_EQ(head->read.path, "alloc/log");
  EXPECT_EQ(json::parse(head->answer({.bytes = "hello\n"}).body).at("ContentType"), "text/plain; charset=utf-8");
  EXPECT_EQ(json::parse(head->answer({.error = "a secret"}).body).at("ContentType"), "application/octet-stream");
  EXPECT_FALSE(stat.then_read({.files = {{.name = "log", .is_dir = true, .size = 6}}}));
  EXPECT_EQ(content_type("a.json", ""), "application/json");
  EXPECT_EQ(content_type("a", "\n<Html>"), "text/html; charset=utf-8");
  EXPECT_EQ(content_type("a", "\x89PNG\r\n\x1A\n"), "image/png");
  EXPECT_EQ(content_type("a", "a\x02"), "application/octet-stream");
}

TEST_F(Tools, HealthHasItsKeysInNomadsOrder) {
  fill();
  EXPECT_TRUE(get("/v1/agent/health").body.contains(R"("server":{"message":"ok","ok":true})"));
}

TEST_F(Tools, ALimitOfZeroReadsTheWholeFile) {
  fill();
  EXPECT_GT(core::base::get<ReadFile>(ask("GET", file_route("readat", "path=x&offset=0&limit=0"))).read.limit,
            1U << 20);
}

}  // namespace
}  // namespace core::api::tests
