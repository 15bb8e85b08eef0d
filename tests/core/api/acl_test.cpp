// Tests the ACL API: bootstrap, policies, roles, token expiration, one-time tokens and authorization.
#include "core/base/base64.hpp"
#include "core/crypto/token.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class Acl : public Api {
 protected:
  void SetUp() override {
    view.settings.enabled = true;
    view.wall = now.wall;
    const Answer made = write("POST", "/v1/acl/bootstrap");
    ASSERT_EQ(made.status, 200) << made.body;
    root = json::parse(made.body).at("SecretID").as_string();
    token = root;
  }
  json::value read(const std::string& path) {
    const Answer answer = get(path);
    EXPECT_EQ(answer.status, 200) << path << ": " << answer.body;
    return answer.status == 200 ? json::parse(answer.body) : json::value(json::object{});
  }
  void put_policy(const std::string& name, const std::string& rules) {
    const Answer made =
        write("POST", "/v1/acl/policy/" + name, json::serialize(json::object{{"Name", name}, {"Rules", rules}}));
    ASSERT_EQ(made.status, 200) << made.body;
  }
  json::value make_token(const json::object& body) {
    const Answer made = write("POST", "/v1/acl/token", json::serialize(body));
    EXPECT_EQ(made.status, 200) << made.body;
    return made.status == 200 ? json::parse(made.body) : json::value(json::object{});
  }
  /// Creates a token with one policy that has these rules, and returns its secret ID.
  std::string holder(const std::string& name, const std::string& rules) {
    token = root;
    put_policy(name, rules);
    const json::value made = make_token({{"Type", "client"}, {"Policies", json::array{json::string(name)}}});
    return std::string(made.at("SecretID").as_string());
  }

  std::string root;
};

TEST_F(Acl, TheFirstTokenIsMadeOnceUnlessAFileNamesItsIndex) {
  token.clear();
  EXPECT_TRUE(core::base::holds_alternative<ReadResetIndex>(ask("PUT", "/v1/acl/bootstrap")));
  Request again{"PUT", "/v1/acl/bootstrap", {}, "", false};
  again.reset_index = 0;
  EXPECT_EQ(answer_of(route(view, again, now, now.instant, false, rng), "again").body,
            "ACL bootstrap already done (reset index: 1)");
  again.reset_index = 7;
  EXPECT_EQ(answer_of(route(view, again, now, now.instant, false, rng), "again").body,
            "Invalid bootstrap reset index (specified 7, reset index: 1)");
  again.reset_index = 1;
  EXPECT_TRUE(core::base::holds_alternative<Write>(route(view, again, now, now.instant, false, rng)));
}

TEST_F(Acl, WhatIsOffAnswersSo) {
  view.settings.enabled = false;
  token.clear();
  for (const char* path : {"/v1/acl/policies", "/v1/acl/tokens", "/v1/acl/roles", "/v1/acl/token/self"}) {
    const Answer answer = get(path);
    EXPECT_EQ(answer.status, 400) << path;
    EXPECT_EQ(answer.body, "ACL support disabled");
  }
  EXPECT_EQ(get("/v1/jobs").status, 200);
  // Another agent in the region already has ACLs enabled and forwards a request.
  const Request handed_on{"GET", "/v1/acl/token/self", {{"x-nomad-token", root}}, "", true};
  EXPECT_EQ(answer_of(route(view, handed_on, now, now.instant, false, rng), "handed on").status, 200);
}

TEST_F(Acl, WhoShowsNoTokenHoldsTheAnonymousOne) {
  token.clear();
  EXPECT_EQ(read("/v1/acl/token/self").at("AccessorID"), "anonymous");
}

TEST_F(Acl, AJobNamesTheTokenThatLastChangedIt) {
  const auto submit = [&](int priority) {
    const Answer answer =
        write("PUT", "/v1/jobs",
              R"({"Job": {"ID": "j", "NomadTokenID": "forged", "Priority": )" + std::to_string(priority) +
                  R"(, "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec"}]}]}})");
    EXPECT_EQ(answer.status, 200) << answer.body;
    return read("/v1/job/j");
  };
  const json::value first = read("/v1/acl/token/self").at("AccessorID");
  EXPECT_EQ(submit(50).at("NomadTokenID"), first);
  token = holder("writes", R"(namespace "default" { policy = "write" })");
  EXPECT_EQ(submit(50).at("Version"), 0);
  EXPECT_EQ(submit(60).at("NomadTokenID"), read("/v1/acl/token/self").at("AccessorID"));
}

TEST_F(Acl, NobodyMayDoAnythingWithoutAToken) {
  token.clear();
  EXPECT_EQ(get("/v1/jobs").status, 403);
  EXPECT_EQ(get("/v1/jobs").body, R"(Permission denied: this request needs list-jobs in namespace "default")");
  EXPECT_EQ(get("/v1/agent/health").status, 200);
  token = "7f4fd1ca-2a7c-4a6c-9d5c-0e6ae0b1a8f2";
  EXPECT_EQ(get("/v1/jobs").body, "Permission denied: ACL token not found");
  token = root;
  put_policy("anonymous", R"(namespace "default" { policy = "read" })");
  token.clear();
  EXPECT_EQ(get("/v1/jobs").status, 200);
  EXPECT_EQ(get("/v1/nodes").status, 403);
}

TEST_F(Acl, PoliciesAreCheckedWhenTheyAreWritten) {
  const Answer bad = write("POST", "/v1/acl/policy/ops", R"({"Name": "ops", "Rules": "namespace \"x\" { policy = 1"})");
  EXPECT_EQ(bad.status, 400);
  EXPECT_NE(bad.body.find("failed to parse rules"), std::string::npos) << bad.body;
  EXPECT_EQ(write("POST", "/v1/acl/policy/ops", R"({"Name": "dev"})").body,
            "ACL policy name does not match request path");
  put_policy("ops", R"(node { policy = "read" })");
  const json::value shown = read("/v1/acl/policy/ops");
  EXPECT_EQ(shown.at("Rules"), R"(node { policy = "read" })");
  EXPECT_EQ(shown.at("RulesJSON").at("Node").at("Policy"), "read");
  EXPECT_FALSE(read("/v1/acl/policies").at(0).as_object().contains("Rules"));
  EXPECT_EQ(write("DELETE", "/v1/acl/policy/ops").status, 200);
  EXPECT_EQ(get("/v1/acl/policy/ops").status, 404);
}

TEST_F(Acl, ATokenMayDoWhatItsPoliciesAndRolesSay) {
  token = holder("reads", R"(namespace "default" { policy = "read" })");
  EXPECT_EQ(get("/v1/jobs").status, 200);
  EXPECT_EQ(get("/v1/jobs?namespace=other").status, 403);
  EXPECT_EQ(write("PUT", "/v1/system/gc").status, 403);
  const std::string accessor(read("/v1/acl/token/self").at("AccessorID").as_string());
  EXPECT_EQ(read("/v1/acl/token/" + accessor).at("SecretID"), json::string(token)) << "its own";
  EXPECT_EQ(read("/v1/acl/policies").as_array().size(), 1U);
  EXPECT_EQ(get("/v1/acl/tokens").status, 403);

  token = root;
  put_policy("nodes", R"(node { policy = "read" })");
  EXPECT_EQ(write("POST", "/v1/acl/role", R"({"Name": "r", "Policies": [{"Name": "none"}]})").body,
            "cannot find policy none");
  const Answer role = write("POST", "/v1/acl/role", R"({"Name": "watchers", "Policies": [{"Name": "nodes"}]})");
  ASSERT_EQ(role.status, 200) << role.body;
  const json::value made = make_token({{"Type", "client"}, {"Roles", json::array{json::object{{"Name", "watchers"}}}}});
  EXPECT_EQ(made.at("Roles").at(0).at("Name"), "watchers");
  token = made.at("SecretID").as_string();
  EXPECT_EQ(get("/v1/nodes").status, 200);
  EXPECT_EQ(get("/v1/jobs").status, 403);
  // A change to the role's permissions takes effect immediately.
  const std::string watcher = token;
  token = root;
  put_policy("nodes", R"(node { policy = "deny" })");
  token = watcher;
  EXPECT_EQ(get("/v1/nodes").status, 403);
}

TEST_F(Acl, TokensEnd) {
  const json::value made = make_token({{"Type", "management"}, {"ExpirationTTL", "2m"}});
  EXPECT_EQ(made.at("ExpirationTTL"), "2m0s");
  token = made.at("SecretID").as_string();
  EXPECT_EQ(get("/v1/nodes").status, 200);
  view.wall.unix_ns += std::int64_t{120} * 1'000'000'000;
  EXPECT_EQ(get("/v1/nodes").body, "Permission denied: ACL token expired");
  token = root;
  const Answer long_one = write("POST", "/v1/acl/token", R"({"Type": "management", "ExpirationTTL": "48h"})");
  EXPECT_NE(long_one.body.find("expiration time cannot be more than 24h0m0s in the future (was 48h0m0s)"),
            std::string::npos)
      << long_one.body;
}

TEST_F(Acl, ATokenKeepsItsSecretWhenItChanges) {
  json::object made = make_token({{"Type", "management"}, {"Name", "old"}}).as_object();
  const json::string secret = made["SecretID"].as_string();
  made["Name"] = "new";
  made["SecretID"] = "";
  const Answer changed =
      write("POST", "/v1/acl/token/" + std::string(made["AccessorID"].as_string()), json::serialize(made));
  ASSERT_EQ(changed.status, 200) << changed.body;
  EXPECT_EQ(json::parse(changed.body).at("SecretID"), secret);
  EXPECT_EQ(json::parse(changed.body).at("Name"), "new");
}

TEST_F(Acl, AOneTimeTokenIsExchangedOnce) {
  const Answer made = write("POST", "/v1/acl/token/onetime");
  ASSERT_EQ(made.status, 200) << made.body;
  const json::value secret = json::parse(made.body).at("OneTimeToken").at("OneTimeSecretID");
  const std::string body = json::serialize(json::object{{"OneTimeSecretID", secret}});
  token.clear();
  const Answer got = write("POST", "/v1/acl/token/onetime/exchange", body);
  ASSERT_EQ(got.status, 200) << got.body;
  EXPECT_EQ(json::parse(got.body).at("Token").at("SecretID"), json::string(root));
  EXPECT_EQ(write("POST", "/v1/acl/token/onetime/exchange", body).status, 403);
}

TEST_F(Acl, AuthMethodsAndTheirRulesAreKept) {
  const Answer made = write("POST", "/v1/acl/auth-method", R"({
    "Name": "ci", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "1h",
    "Config": {"JWKSURL": "https://issuer.example/keys", "BoundAudiences": ["nomad"], "ExpirationLeeway": ""}})");
  ASSERT_EQ(made.status, 200) << made.body;
  EXPECT_EQ(read("/v1/acl/auth-method/ci").at("MaxTokenTTL"), "1h0m0s");
  EXPECT_EQ(write("POST", "/v1/acl/binding-rule", R"({"AuthMethod": "none", "BindType": "management"})").status, 400);
  const Answer rule = write("POST", "/v1/acl/binding-rule",
                            R"({"AuthMethod": "ci", "BindType": "policy", "BindName": "ops", "Selector": "x == y"})");
  ASSERT_EQ(rule.status, 200) << rule.body;
  EXPECT_EQ(read("/v1/acl/binding-rules").as_array().size(), 1U);
}

class Logins : public Acl {
 protected:
  void SetUp() override {
    Acl::SetUp();
    const auto known = crypto::public_key(key);
    const std::string pem =
        "-----BEGIN PUBLIC KEY-----\n" + base::to_base64(known->der) + "\n-----END PUBLIC KEY-----\n";
    put_policy("ops-of-ada", R"(node { policy = "write" })");
    const json::object config{{"JWTValidationPubKeys", json::array{json::string(pem)}},
                              {"SigningAlgs", json::array{"EdDSA"}},
                              {"BoundAudiences", json::array{"nomad"}},
                              {"BoundIssuer", json::array{"ci"}},
                              {"ClaimMappings", {{"/user/name", "user"}}},
                              {"ListClaimMappings", {{"teams", "teams"}}}};
    const json::object method{{"Name", "ci"},         {"Type", "JWT"},    {"TokenLocality", "local"},
                              {"MaxTokenTTL", "10m"}, {"Config", config}, {"TokenNameFormat", "of ${value.user}"}};
    ASSERT_EQ(write("POST", "/v1/acl/auth-method", json::serialize(method)).status, 200);
    const json::object rule{{"AuthMethod", "ci"},
                            {"BindType", "policy"},
                            {"BindName", "ops-of-${value.user}"},
                            {"Selector", "ops in list.teams"}};
    ASSERT_EQ(write("POST", "/v1/acl/binding-rule", json::serialize(rule)).status, 200);
    token.clear();
  }
  Answer login(json::object claims) {
    const std::int64_t at = now.wall.unix_ns / 1'000'000'000;
    claims.insert({{"iss", "ci"}, {"iat", at}, {"user", {{"name", "Ada"}}}});
    const std::string shown = crypto::sign_token(key, "k", claims);
    return write("POST", "/v1/acl/login",
                 json::serialize(json::object{{"AuthMethodName", "ci"}, {"LoginToken", shown}}));
  }
  std::string key = crypto::ed25519_key(std::string(32, 'k'));
};

TEST_F(Logins, GiveWhatTheRulesSay) {
  const Answer made = login({{"aud", "nomad"}, {"teams", json::array{"dev", "ops"}}});
  ASSERT_EQ(made.status, 200) << made.body;
  const json::value shown = json::parse(made.body);
  EXPECT_EQ(shown.at("Name"), "of Ada");
  EXPECT_EQ(shown.at("Policies"), json::array{"ops-of-ada"});
  token = shown.at("SecretID").as_string();
  EXPECT_EQ(get("/v1/nodes").status, 200);
  EXPECT_EQ(get("/v1/jobs").status, 403);
}

TEST_F(Logins, AreRefusedWithTheReason) {
  EXPECT_EQ(login({{"aud", "nomad"}, {"teams", json::array{"dev"}}}).body, "no role or policy bindings matched");
  const Answer other = login({{"aud", "consul"}, {"teams", json::array{"ops"}}});
  EXPECT_EQ(other.status, 401);
  EXPECT_NE(other.body.find("invalid audience"), std::string::npos) << other.body;
  const std::int64_t long_ago = now.wall.unix_ns / 1'000'000'000 - 3600;
  EXPECT_NE(login({{"aud", "nomad"}, {"exp", long_ago}}).body.find("token is expired"), std::string::npos);
  key = crypto::ed25519_key(std::string(32, 'x'));
  EXPECT_NE(login({{"aud", "nomad"}}).body.find("error verifying token signature"), std::string::npos);
}

TEST_F(Acl, ListsShowTheNamespacesThatTheCallerMaySee) {
  ASSERT_EQ(write("POST", "/v1/namespace/dev", R"({"Name": "dev"})").status, 200);
  for (const char* in : {"default", "dev"}) {
    model::Job job;
    job.namespace_ = in;
    job.id = job.name = std::string("of-") + in;
    job.type = "service";
    job.task_groups.emplace_back().name = "g";
    EXPECT_EQ(apply(state::RegisterJob{job, {}, {}, now.wall}).error, "");
  }
  EXPECT_EQ(read("/v1/jobs?namespace=*").as_array().size(), 2U);
  token = holder("devs", R"(namespace "d*v" { policy = "read" })");
  EXPECT_EQ(read("/v1/jobs?namespace=*").as_array().size(), 1U);
  EXPECT_EQ(read("/v1/namespaces").as_array().size(), 1U);
  EXPECT_EQ(get("/v1/namespace/default").status, 403);
  token = root;
  EXPECT_NE(write("DELETE", "/v1/namespace/dev").body.find("has non-terminal jobs"), std::string::npos);
}

TEST_F(Acl, ANamespaceSaysWhichDriversItsJobsHave) {
  ASSERT_EQ(
      write("POST", "/v1/namespace/dev", R"({"Name": "dev", "Capabilities": {"DisabledTaskDrivers": ["raw_exec"]}})")
          .status,
      200);
  const auto job = [](const char* in) {
    return json::serialize(json::object{
        {"Job",
         {{"ID", "j"},
          {"Namespace", in},
          {"Datacenters", json::array{"*"}},
          {"TaskGroups",
           json::array{json::object{
               {"Name", "g"},
               {"Tasks", json::array{json::object{
                             {"Name", "t"}, {"Driver", "raw_exec"}, {"Config", {{"command", "/bin/true"}}}}}}}}}}}});
  };
  EXPECT_EQ(write("POST", "/v1/jobs", job("dev")).body,
            "used task driver \"raw_exec\" is not allowed in namespace \"dev\"");
  EXPECT_EQ(write("POST", "/v1/jobs", job("none")).body, "job \"j\" is in nonexistent namespace \"none\"");
  EXPECT_EQ(write("POST", "/v1/jobs", job("default")).status, 200);
}

TEST_F(Acl, AnAgentWithoutStateAsksItsServers) {
  view.server = false;
  const Outcome outcome = ask("GET", "/v1/agent/self");
  ASSERT_TRUE(core::base::holds_alternative<AskIdentity>(outcome));
  EXPECT_EQ(core::base::get<AskIdentity>(outcome).secret, root);
}

}  // namespace
}  // namespace core::api::tests
