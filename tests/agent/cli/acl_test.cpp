// Tests for `nomad acl` and `nomad login`.
#include <cstdio>
#include <thread>

#include <gtest/gtest.h>

#include "agent/cli/acl/redirect.hpp"
#include "agent/cli/api.hpp"
#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* accessor = "aa16c59b-c690-9235-b88f-fb03fea71af3";
constexpr const char* secret = "1791d5f0-e96a-2c44-04db-1002b9a8d9d7";
constexpr const char* client_token = R"({"AccessorID": "aa16c59b-c690-9235-b88f-fb03fea71af3",
  "SecretID": "1791d5f0-e96a-2c44-04db-1002b9a8d9d7", "Name": "ci", "Type": "client", "Policies": ["a", "b"],
  "Roles": [{"ID": "7d1b", "Name": "ops"}], "Global": false, "CreateTime": "2026-12-24T16:42:15.422754734Z",
  "ExpirationTime": "2026-12-24T17:42:15Z", "ExpirationTTL": "1h0m0s", "CreateIndex": 11, "ModifyIndex": 12, "Hash": "x"})";

std::string write_file(const std::string& name, const std::string& text) {
  const std::string path = testing::TempDir() + "/" + name;
  std::FILE* const out = fopen(path.c_str(), "w");
  fputs(text.c_str(), out);
  fclose(out);
  return path;
}

agent::cli::Json sent(const Fake& fake) { return agent::cli::parse_json(fake.bodies.back()).value_or(nullptr); }

TEST(Acl, ATokenIsShownWithItsPoliciesAndRoles) {
  Fake fake;
  fake.answer("GET /v1/acl/token/" + std::string(accessor), client_token);
  EXPECT_EQ(fake.run({"acl", "token", "info", accessor}), 0) << fake.err;
  EXPECT_EQ(fake.out,
            "Accessor ID  = aa16c59b-c690-9235-b88f-fb03fea71af3\n"
            "Secret ID    = 1791d5f0-e96a-2c44-04db-1002b9a8d9d7\n"
            "Name         = ci\n"
            "Type         = client\n"
            "Global       = false\n"
            "Create Time  = 2026-12-24 16:42:15.422754734 +0000 UTC\n"
            "Expiry Time  = 2026-12-24 17:42:15 +0000 UTC\n"
            "Create Index = 11\n"
            "Modify Index = 12\n"
            "Policies     = [a b]\n"
            "\n"
            "Roles\n"
            "ID    Name\n"
            "7d1b  ops\n");
}

TEST(Acl, BootstrapTakesASecretOfTheOperator) {
  Fake fake;
  fake.answer("PUT /v1/acl/bootstrap", R"({"AccessorID": "a", "SecretID": "s", "Type": "management", "Global": true,
                                           "CreateTime": "2026-12-24T16:42:15Z"})");
  EXPECT_EQ(fake.run({"acl", "bootstrap"}), 0) << fake.err;
  EXPECT_EQ(fake.bodies.back(), R"({"BootstrapSecret":""})");
  EXPECT_NE(fake.out.find("Policies     = n/a\nRoles        = n/a\n"), std::string::npos) << fake.out;
  fake.io.read_all = [] { return std::string(secret) + "\n"; };
  EXPECT_EQ(fake.run({"acl", "bootstrap", "-"}), 0) << fake.err;
  EXPECT_EQ(fake.bodies.back(), std::string(R"({"BootstrapSecret":")") + secret + "\"}");
  EXPECT_EQ(fake.run({"acl", "bootstrap", "/nowhere"}), 1);
  EXPECT_EQ(fake.err, "Error reading provided token: open /nowhere: no such file or directory\n");
}

TEST(Acl, APolicyIsGivenToTasksByFlagsAlone) {
  Fake fake;
  fake.answer("PUT /v1/acl/policy/web", "");
  const std::string path = write_file("web.policy.hcl", "agent { policy = \"read\" }\n");
  fake.io.environment["NOMAD_NAMESPACE"] = "prod";
  EXPECT_EQ(fake.run({"acl", "policy", "apply", "-description", "For web", "web", path}), 0) << fake.err;
  EXPECT_EQ(fake.out, "Successfully wrote \"web\" ACL policy!\n");
  EXPECT_TRUE(agent::cli::at(sent(fake), "JobACL").is_null()) << "the environment names none";
  EXPECT_EQ(agent::cli::text(sent(fake), "Rules"), "agent { policy = \"read\" }\n");
  EXPECT_EQ(fake.run({"acl", "policy", "apply", "-namespace", "dev", "-job", "api", "web", path}), 0) << fake.err;
  EXPECT_EQ(agent::cli::text(agent::cli::at(sent(fake), {"JobACL", "Namespace"})), "dev");
  EXPECT_EQ(agent::cli::text(agent::cli::at(sent(fake), {"JobACL", "JobID"})), "api");
  EXPECT_EQ(fake.run({"acl", "policy", "apply", "-job", "api", "web", path}), 1);
  EXPECT_EQ(fake.err, "-namespace is required if -job is set\n");
}

TEST(Acl, APolicyIsReadAsEditorsWriteIt) {
  Fake fake;
  fake.answer("PUT /v1/acl/policy/web", "");
  EXPECT_EQ(fake.run({"acl", "policy", "apply", "web", write_file("bom.hcl", "\xef\xbb\xbfnode {}")}), 0) << fake.err;
  EXPECT_EQ(agent::cli::text(sent(fake), "Rules"), "node {}");
  const std::string path = write_file("latin-1.hcl", "# f\xfcr alle\n");
  EXPECT_EQ(fake.run({"acl", "policy", "apply", "web", path}), 1);
  EXPECT_EQ(fake.err,
            "Failed to read file: " + path + ": found the byte 0xfc at line 1, column 4, expected UTF-8 text\n");
}

TEST(Acl, AnUpdateKeepsWhatIsNotGiven) {
  Fake fake;
  const std::string path = "/v1/acl/token/" + std::string(accessor);
  fake.answer("GET " + path, client_token);
  fake.answer("PUT " + path, client_token);
  EXPECT_EQ(fake.run({"acl", "token", "update", "-policy", "c", accessor}), 0) << fake.err;
  EXPECT_EQ(agent::cli::text(sent(fake), "Name"), "ci");
  EXPECT_EQ(agent::cli::items(sent(fake), "Policies").size(), 1U);
  EXPECT_FALSE(agent::cli::has(sent(fake), "Hash"));

  fake.answer("GET /v1/acl/role/r", R"({"ID": "r", "Name": "ops", "Policies": [{"Name": "a"}]})");
  fake.answer("PUT /v1/acl/role/r", R"({"ID": "r", "Name": "ops", "Policies": [{"Name": "b"}, {"Name": "a"}]})");
  EXPECT_EQ(fake.run({"acl", "role", "update", "-policy", "b", "-policy", "a", "r"}), 0) << fake.err;
  EXPECT_EQ(agent::cli::items(sent(fake), "Policies").size(), 2U);
  EXPECT_NE(fake.out.find("Policies     = a,b\n"), std::string::npos) << fake.out;
  EXPECT_EQ(fake.run({"acl", "role", "update", "-no-merge", "-name", "dev", "r"}), 1);
  EXPECT_EQ(fake.err, "At least one policy name must be specified using the -policy flag\n");
}

TEST(Acl, ATokenThatWasLostIsMadeAnewWithItsSecret) {
  Fake fake;
  fake.answer("PUT /v1/acl/token/" + std::string(accessor), client_token);
  const std::string path = write_file("secret", std::string(secret) + "\r\n");
  EXPECT_EQ(fake.run({"acl", "token", "create", "-accessor", accessor, path}), 0) << fake.err;
  EXPECT_EQ(agent::cli::text(sent(fake), "SecretID"), secret);
  EXPECT_EQ(fake.run({"acl", "token", "create", "-accessor", "me", path}), 1);
  EXPECT_EQ(fake.err, "-accessor value must be a valid UUID\nFor additional help try 'nomad acl token create -help'\n");
  EXPECT_EQ(fake.run({"acl", "token", "create", "-ttl", "soon"}), 1);
  EXPECT_EQ(fake.err, "Failed to parse TTL as time duration: time: invalid duration \"soon\"\n");
}

TEST(Acl, AnAuthMethodNeedsItsSettings) {
  Fake fake;
  const std::vector<std::string> good{"acl",       "auth-method",           "create",           "-name=ci",
                                      "-type=jwt", "-token-locality=local", "-max-token-ttl=1h"};
  auto with = good;
  with.emplace_back(R"(-config={"BoundAudiences": ["nomad"]})");
  fake.answer("PUT /v1/acl/auth-method", R"({"Name": "ci", "Type": "JWT", "MaxTokenTTL": "1h0m0s", "Config": {}})");
  EXPECT_EQ(fake.run(good), 1);
  EXPECT_EQ(fake.err, "Must provide ACL auth method config in JSON format\n");
  EXPECT_EQ(fake.run(with), 0) << fake.err;
  EXPECT_EQ(agent::cli::text(sent(fake), "Type"), "JWT");
  EXPECT_EQ(agent::cli::text(sent(fake), "MaxTokenTTL"), "1h0m0s");
  with.back() = "-config=[]";
  EXPECT_EQ(fake.run(with), 1);
  EXPECT_EQ(fake.err, "Unable to parse config: it must be a JSON object\n");
}

TEST(Acl, ALoginByTokenUsesTheDefaultMethod) {
  Fake fake;
  fake.answer("GET /v1/acl/auth-methods",
              R"([{"Name": "sso", "Type": "OIDC"}, {"Name": "ci", "Type": "JWT", "Default": true}])");
  fake.answer("PUT /v1/acl/login", client_token);
  EXPECT_EQ(fake.run({"login"}), 1);
  EXPECT_EQ(fake.err, "You need to provide a login token.\n");
  EXPECT_EQ(fake.run({"login", "-login-token", "ey"}), 0) << fake.err;
  EXPECT_EQ(fake.bodies.back(), R"({"AuthMethodName":"ci","LoginToken":"ey"})");
  EXPECT_TRUE(fake.out.starts_with("Successfully logged in via JWT and ci\n\nAccessor ID ")) << fake.out;
  EXPECT_EQ(fake.run({"login", "-method", "other"}), 1);
  EXPECT_EQ(fake.err, "Error: method other not found in the state store. \n");
}

TEST(Acl, ALoginByBrowserWaitsForItToComeBack) {
  Fake fake;
  fake.answer("GET /v1/acl/auth-methods", R"([{"Name": "sso", "Type": "OIDC"}])");
  fake.answer("PUT /v1/acl/oidc/auth-url", R"({"AuthURL": "https://id.example/authorize?x=1"})");
  fake.answer("PUT /v1/acl/oidc/complete-auth", client_token);
  std::jthread browser;
  const auto answer = fake.io.http;
  fake.io.http = [&](const io_real::net::http::HttpCall& call) {
    if (call.url.ends_with("/oidc/auth-url")) {
      const auto asked = agent::cli::parse_json(call.body).value_or(nullptr);
      browser = std::jthread([url = agent::cli::text(asked, "RedirectURI")] {
        const auto real = agent::cli::real_streams();
        EXPECT_EQ(real.http({.method = "GET", .url = url.substr(0, url.find("/oidc")) + "/favicon.ico"})->status, 404);
        const auto page = real.http({.method = "GET", .url = url + "?code=a%2Fb&state=st"});
        ASSERT_TRUE(page) << page.error();
        EXPECT_NE(page->body.find("return to your terminal"), std::string::npos);
      });
    }
    return answer(call);
  };
  EXPECT_EQ(fake.run({"login", "-method", "sso", "-oidc-callback-addr", "127.0.0.1:0"}), 0) << fake.err;
  browser.join();
  EXPECT_NE(fake.out.find("https://id.example/authorize?x=1\n"), std::string::npos) << fake.out;
  EXPECT_EQ(agent::cli::text(sent(fake), "Code"), "a/b");
  EXPECT_EQ(agent::cli::text(sent(fake), "State"), "st");
}

TEST(Acl, AnAddressForTheBrowserMayBeWrong) {
  EXPECT_EQ(agent::cli::RedirectListener::open("localhost").error(), "address localhost: missing port in address");
  const auto first = agent::cli::RedirectListener::open("127.0.0.1:0");
  ASSERT_TRUE(first);
  const std::string port = first->url().substr(17, first->url().find("/oidc") - 17);
  EXPECT_EQ(agent::cli::RedirectListener::open("127.0.0.1:" + port).error(),
            "listen tcp 127.0.0.1:" + port + ": Address already in use");
}

}  // namespace
}  // namespace tests::cli
