// Tests the API for variables and root keys.
#include "tests/core/api/fixture.hpp"

#include "core/keyring/identities.hpp"
#include "core/keyring/root_keys.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class WithKeys : public TestView {
 public:
  model::RootKey make_root_key(std::string key_id, WallTime at) const override {
    return keyring::make_root_key("secret", std::move(key_id), at);
  }
};

class VariablesApi : public testing::Test {
 protected:
  WithKeys view;
  Rng rng{7};
  Now now{{1'000'000'000}, {1'795'349'799'000'000'000}};

  /// Executes a request like an agent, routing it again when the handler requires that.
  Answer ask(const std::string& method, const std::string& target, const std::string& body = "") {
    Request request{method, target, {}, body};
    for (int tries = 0; tries < 8; ++tries) {
      Outcome outcome = route(view, request, now, now.instant, false, rng);
      if (const auto* const answer = core::base::get_if<Answer>(&outcome)) return *answer;
      if (core::base::holds_alternative<VerifyLeader>(outcome)) {
        request.verified = true;
        continue;
      }
      auto& write = core::base::get<Write>(outcome);
      const std::uint64_t index = view.held.log_index() + 1;
      const state::Applied applied = view.held.apply(index, write.command);
      if (write.then_again || (write.again_when_refused && !applied.error.empty())) continue;
      return write.answer(index, applied, view.held);
    }
    ADD_FAILURE() << method << ' ' << target << " has no end";
    return {};
  }
  json::value read(const std::string& path) { return json::parse(ask("GET", path).body); }
};

TEST_F(VariablesApi, TheFirstOneBringsTheFirstKey) {
  EXPECT_EQ(ask("GET", "/v1/operator/keyring/keys").body, "[]");
  EXPECT_EQ(ask("GET", "/.well-known/jwks.json").status, 500) << "an empty set would be kept by whoever asks";
  const Answer made = ask("PUT", "/v1/var/app/db", R"({"Items": {"user": "admin"}})");
  EXPECT_EQ(made.status, 200) << made.body;
  EXPECT_EQ(json::parse(made.body).at("Items").at("user"), "admin");
  EXPECT_EQ(made.headers.at("X-Nomad-Index"), "2");
  EXPECT_EQ(read("/v1/operator/keyring/keys").as_array().size(), 1U);
  EXPECT_EQ(read("/v1/operator/keyring/keys").at(0).at("State"), "active");
  EXPECT_EQ(read("/v1/var/app/db"), json::parse(made.body));
  EXPECT_FALSE(read("/v1/vars").at(0).as_object().contains("Items"));
  EXPECT_EQ(ask("GET", "/v1/var/app/none").status, 404);
  EXPECT_EQ(ask("GET", "/v1/var/").body, "missing variable path");
  EXPECT_EQ(ask("DELETE", "/v1/var/app/db").status, 204);
  EXPECT_EQ(ask("GET", "/v1/vars").body, "[]");
}

TEST_F(VariablesApi, WritesOfOneBatchReportTheSameCreateIndex) {
  ask("PUT", "/v1/var/other", R"({"Items": {"k": "1"}})");
  const Request request{"PUT", "/v1/var/a", {}, R"({"Items": {"k": "1"}})"};
  const Outcome outcome = route(view, request, now, now.instant, false, rng);
  const auto& write = core::base::get<Write>(outcome);
  const std::uint64_t first = view.held.log_index() + 1;
  for (std::uint64_t index = first; index < first + 3; ++index)
    ASSERT_EQ(view.held.apply(index, write.command).error, "");
  for (std::uint64_t index = first; index < first + 3; ++index) {
    const json::value shown = json::parse(write.answer(index, {}, view.held).body);
    EXPECT_EQ(shown.at("CreateIndex"), first);
    EXPECT_EQ(shown.at("ModifyIndex"), index);
  }
}

TEST_F(VariablesApi, WritesOfOneBatchReportTheStoredLock) {
  ask("PUT", "/v1/var/a?lock-acquire", R"({"Lock": {"ID": "mine", "TTL": "14s"}, "Items": {"k": "1"}})");
  const Request request{"PUT", "/v1/var/a", {}, R"({"Lock": {"ID": "mine"}, "Items": {"k": "2"}})"};
  const Outcome outcome = route(view, request, now, now.instant, false, rng);
  const auto& write = core::base::get<Write>(outcome);
  const std::uint64_t first = view.held.log_index() + 1;
  for (const std::uint64_t index : {first, first + 1}) ASSERT_EQ(view.held.apply(index, write.command).error, "");
  EXPECT_EQ(json::parse(write.answer(first, {}, view.held).body).at("Lock").at("TTL"), "14s");
}

TEST_F(VariablesApi, AConflictTellsWhatIsThere) {
  const json::value there = json::parse(ask("PUT", "/v1/var/a?cas=0", R"({"Items": {"k": "1"}})").body);
  const Answer conflict = ask("PUT", "/v1/var/a?cas=0", R"({"Items": {"k": "2"}})");
  EXPECT_EQ(conflict.status, 409);
  EXPECT_EQ(json::parse(conflict.body), there);
  EXPECT_EQ(ask("DELETE", "/v1/var/a?cas=77").status, 409);
  const Answer gone = ask("PUT", "/v1/var/b?cas=77", R"({"Items": {"k": "2"}})");
  EXPECT_EQ(gone.status, 409);
  EXPECT_EQ(json::parse(gone.body).at("ModifyIndex"), 0);
  const std::string index = std::to_string(there.at("ModifyIndex").as_int64());
  EXPECT_EQ(ask("PUT", "/v1/var/a?cas=" + index, R"({"Items": {"k": "2"}})").status, 200);
}

TEST_F(VariablesApi, LocksLetTheirHolderWrite) {
  EXPECT_EQ(ask("PUT", "/v1/var/a", R"({"Items": {"k": "1"}})").status, 200);
  const Answer locked = ask("PUT", "/v1/var/a?lock-acquire", R"({"Lock": {"TTL": "20s"}})");
  EXPECT_EQ(locked.status, 200) << locked.body;
  const json::value lock = json::parse(locked.body).at("Lock");
  EXPECT_EQ(lock.at("TTL"), "20s");
  EXPECT_EQ(lock.at("LockDelay"), "15s");
  EXPECT_EQ(json::parse(locked.body).at("Items").at("k"), "1");
  EXPECT_EQ(ask("PUT", "/v1/var/a?lock-acquire", "{}").status, 409);
  EXPECT_EQ(ask("PUT", "/v1/var/a", R"({"Items": {"k": "2"}})").status, 409);
  EXPECT_EQ(ask("DELETE", "/v1/var/a").status, 409);
  const std::string mine = json::serialize(json::object{{"Lock", {{"ID", lock.at("ID")}}}});
  const std::string write = json::serialize(json::object{{"Lock", {{"ID", lock.at("ID")}}}, {"Items", {{"k", "3"}}}});
  EXPECT_EQ(ask("PUT", "/v1/var/a", write).status, 200);
  EXPECT_EQ(ask("PUT", "/v1/var/a?lock-renew", mine).status, 200);
  EXPECT_EQ(ask("PUT", "/v1/var/a?lock-renew", R"({"Lock": {"ID": "other"}})").status, 409);
  const Answer released = ask("PUT", "/v1/var/a?lock-release", mine);
  EXPECT_EQ(released.status, 200) << released.body;
  EXPECT_FALSE(json::parse(released.body).as_object().contains("Lock"));
  EXPECT_FALSE(json::parse(released.body).as_object().contains("Items"));
  EXPECT_EQ(read("/v1/var/a").at("Items").at("k"), "3");
}

TEST_F(VariablesApi, AreRefusedWithTheCause) {
  const std::string some = R"({"Items": {"k": "1"}})";
  const std::string large = json::serialize(json::object{{"Items", {{"k", std::string(65'536, 'x')}}}});
  const struct {
    std::string target, body, words;
  } bad[] = {
      {"/v1/var/a", "{}", "variable missing required Items object"},
      {"/v1/var/a", "{", "unexpected EOF"},
      {"/v1/var/a", R"({"Items": {"k": 1}})", "Items.k: expected a string"},
      {"/v1/var/a", large, "variables are limited to 64KiB in total size"},
      {"/v1/var/a%20b", some, "invalid path \"a b\""},
      {"/v1/var/" + std::string(129, 'a'), some, "invalid path \"" + std::string(129, 'a') + "\""},
      {"/v1/var/a?namespace=*", some, "can not target wildcard (\"*\")namespace"},
      {"/v1/var/a?lock-acquire&cas=1", "{}", "CAS can't be used with lock operations"},
      {"/v1/var/a?lock-acquire&lock-renew", "{}", "multiple lock operations"},
      {"/v1/var/a?lock-acquire", R"({"Lock": {"TTL": "1s"}})", "TTL must be between 10 seconds and 24 hours"},
      {"/v1/var/a?lock-release", "{}", "missing lock information"},
      {"/v1/var/a?cas=x", some, "can not parse cas: strconv.ParseUint: parsing \"x\": invalid syntax"},
      {"/v1/var/nomad/other", some,
       "only paths at \"nomad/jobs\" or \"nomad/job-templates\" and below are valid paths under the top-level "
       "\"nomad\" "
       "directory"},
  };
  for (const auto& [target, body, words] : bad) {
    const Answer answer = ask("PUT", target, body);
    EXPECT_EQ(answer.status, 400) << target;
    EXPECT_EQ(answer.body, words) << target;
  }
  EXPECT_EQ(ask("PUT", "/v1/var/nomad/jobs/web", some).status, 200);
  EXPECT_EQ(ask("PUT", "/v1/var/nomad/job-templates/web", some).status, 200);
}

TEST_F(VariablesApi, AClientIsIntroducedForAsLongAsTheServersAllow) {
  const Answer made = ask("PUT", "/v1/acl/identity/client-introduction-token",
                          R"({"TTL": 360000000000000, "NodeName": "guest", "NodePool": ""})");
  ASSERT_EQ(made.status, 200) << made.body;
  const std::string token(json::parse(made.body).at("JWT").as_string());
  model::Node node;
  node.name = "guest";
  EXPECT_TRUE(keyring::introduces(view.held, token, node, now.wall + 29min));
  EXPECT_FALSE(keyring::introduces(view.held, token, node, now.wall + 30min));
  node.node_pool = "gpu";
  EXPECT_FALSE(keyring::introduces(view.held, token, node, now.wall));
  node.node_pool = "default";
  node.name = "another";
  EXPECT_FALSE(keyring::introduces(view.held, token, node, now.wall));
}

TEST_F(VariablesApi, KeysAreRotatedAndRemoved) {
  EXPECT_EQ(ask("PUT", "/v1/var/a", R"({"Items": {"k": "1"}})").status, 200);
  const std::string old(read("/v1/operator/keyring/keys").at(0).at("KeyID").as_string());
  EXPECT_EQ(ask("DELETE", "/v1/operator/keyring/key/" + old).status, 500);
  const Answer rotated = ask("PUT", "/v1/operator/keyring/rotate");
  EXPECT_EQ(rotated.status, 200) << rotated.body;
  EXPECT_EQ(json::parse(rotated.body).at("Key").at("State"), "active");
  EXPECT_EQ(rotated.body.find("rapp"), std::string::npos) << "nothing of its secrets";
  EXPECT_EQ(ask("DELETE", "/v1/operator/keyring/key/" + old).body, "root key in use, cannot delete");
  EXPECT_EQ(read("/v1/var/a").at("Items").at("k"), "1");
  EXPECT_EQ(ask("PUT", "/v1/var/a", R"({"Items": {"k": "2"}})").status, 200);
  EXPECT_EQ(ask("DELETE", "/v1/operator/keyring/key/" + old).status, 200);
  EXPECT_EQ(read("/v1/var/a").at("Items").at("k"), "2");
  const json::value keys = read("/.well-known/jwks.json").at("keys");
  EXPECT_EQ(keys.as_array().size(), 1U);
  EXPECT_EQ(keys.at(0).at("kty"), "OKP");
  EXPECT_EQ(ask("GET", "/.well-known/openid-configuration").status, 404);
}

}  // namespace
}  // namespace core::api::tests
