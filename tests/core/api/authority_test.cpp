// Tests which requests go to the authoritative region, and the data that other regions replicate from it.
#include "core/server/leader/shared_rows.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class Authority : public Api {
 protected:
  void SetUp() override {
    view.settings.enabled = true;
    view.wall = now.wall;
    const Answer made = write("POST", "/v1/acl/bootstrap");
    ASSERT_EQ(made.status, 200) << made.body;
    token = boost::json::parse(made.body).at("SecretID").as_string();
    view.settings.authoritative_region = "home";
  }
  /// Returns the region that a request is forwarded to, or an empty string if it is handled locally.
  std::string region_of(const std::string& method, const std::string& path, const std::string& body = "") {
    const Outcome outcome = ask(method, path, body);
    const auto* const there = core::base::get_if<ToRegion>(&outcome);
    return there != nullptr ? there->region : "";
  }
  std::string made_here(bool global) {
    view.settings.authoritative_region.clear();
    const std::string body = std::string(R"({"Type":"management","Global":)") + (global ? "true}" : "false}");
    const Answer made = write("PUT", "/v1/acl/token", body);
    view.settings.authoritative_region = "home";
    EXPECT_EQ(made.status, 200) << made.body;
    return std::string(boost::json::parse(made.body).at("AccessorID").as_string());
  }
};

TEST_F(Authority, WritesWhatAllRegionsShare) {
  for (const char* path :
       {"/v1/acl/policy/x", "/v1/acl/role", "/v1/acl/auth-method", "/v1/acl/binding-rule", "/v1/acl/bootstrap",
        "/v1/namespaces", "/v1/namespace/x", "/v1/node/pools", "/v1/node/pool/x"})
    EXPECT_EQ(region_of("PUT", path, "{}"), "home") << path;
  EXPECT_EQ(region_of("DELETE", "/v1/namespace/x"), "home");
  EXPECT_EQ(region_of("PUT", "/v1/acl/policy/x?region=third", "{}"), "home");
  EXPECT_EQ(region_of("GET", "/v1/acl/policies"), "");
  EXPECT_EQ(region_of("PUT", "/v1/jobs", "{}"), "");
  view.settings.authoritative_region = view.region_name;
  EXPECT_EQ(region_of("PUT", "/v1/namespace/x", R"({"Name":"x"})"), "");
  // Nothing is replicated when ACLs are disabled.
  view.settings = {.authoritative_region = "home"};
  EXPECT_EQ(region_of("PUT", "/v1/namespace/x", R"({"Name":"x"})"), "");
}

TEST_F(Authority, WritesGlobalTokensAndNoOthers) {
  EXPECT_EQ(region_of("PUT", "/v1/acl/token", R"({"Type":"management","Global":true})"), "home");
  EXPECT_EQ(region_of("PUT", "/v1/acl/token", R"({"Type":"management"})"), "");
  EXPECT_EQ(region_of("PUT", "/v1/acl/token", "no JSON"), "");
  EXPECT_EQ(region_of("DELETE", "/v1/acl/token/" + made_here(true)), "home");
  EXPECT_EQ(region_of("DELETE", "/v1/acl/token/" + made_here(false)), "");
}

TEST_F(Authority, AnswersForTheRegionThatIsNamed) {
  const std::string alloc = "/v1/client/fs/ls/6f1a1c4e-0000-4000-8000-7a1f00000001";
  EXPECT_EQ(region_of("GET", alloc + "?region=third"), "third");
  EXPECT_EQ(region_of("GET", "/v1/event/stream?region=third"), "third");
  EXPECT_EQ(region_of("GET", "/v1/agent/self?region=third"), "") << "that is about this agent";
}

TEST_F(Authority, TellsOthersWhatHasChanged) {
  const std::string path(server::shared_rows_route);
  const Answer all = get(path);
  EXPECT_EQ(all.status, 200);
  const auto told = server::read_shared(all.body, 2);
  ASSERT_TRUE(told) << told.error();
  EXPECT_EQ(told->rows.size(), 1U) << "the first token";
  const std::string seen = path + "?index=1&seen=" + server::text_of(told->indexes);
  EXPECT_TRUE(core::base::holds_alternative<Wait>(ask("GET", seen)));
  made_here(true);
  const auto news = server::read_shared(get(seen).body, 2);
  ASSERT_TRUE(news) << news.error();
  EXPECT_EQ(news->rows.size(), 2U);
  token.clear();
  EXPECT_EQ(get(path).status, 403);
}

}  // namespace
}  // namespace core::api::tests
