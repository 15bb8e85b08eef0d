// Tests Vault reads for templates: KV v1 and v2 paths, leases, and when secrets are read again.
#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "core/vault/presence.hpp"
#include "core/vault/secrets.hpp"

namespace tests {
namespace {

using namespace core;
using vault::Question;

constexpr const char* second_version = R"({"data":{"path":"secret/","type":"kv","options":{"version":"2"}}})";

struct Reading {
  vault::Secrets secrets;
  vault::Config config{
      .url = "http://vault", .unix_socket = {}, .name_space = {}, .auth_path = {}, .role = {}, .tls = {}};
  vault::Access access{"token", ""};
  Rng rng{1};
  Now now{{1'000'000'000}, {1'700'000'000'000'000'000}};
  std::uint64_t last = 0;

  std::vector<world::CallHttp> due() {
    return secrets.take_due(now, config, access, [&] { return world::WorkToken{++last}; });
  }
  /// Returns the due request as "GET/v1/...", followed by its body if it has one. Returns "N requests" unless exactly
  /// one request is due.
  std::string next() {
    const auto calls = due();
    if (calls.size() != 1) return std::to_string(calls.size()) + " requests";
    return calls[0].method + calls[0].url.substr(config.url.size()) +
           (calls[0].body.empty() ? "" : ' ' + calls[0].body);
  }
  vault::Secrets::Heard answer(std::uint16_t status, std::string body) {
    auto heard = secrets.answered(
        now, {.token = {last}, .status = status, .headers = {}, .body = std::move(body), .error = {}}, rng);
    EXPECT_TRUE(heard.has_value());
    return heard.value_or(vault::Secrets::Heard{});
  }
  void pass(Duration time) {
    now.instant += time;
    now.wall = now.wall + time;
  }
};

TEST(VaultSecrets, AreFoundByTheVersionOfTheirEngine) {
  const auto path = [](const Question& question, const char* mount) {
    Reading reading;
    reading.secrets.ask(question);
    EXPECT_EQ(reading.next(), "GET/v1/sys/internal/ui/mounts/" + question.path);
    reading.answer(mount[0] == '{' ? 200 : 403, mount);
    return reading.next();
  };
  using Kind = Question::Kind;
  const auto at = [](const char* text, Kind kind = Kind::read) {
    return Question{.kind = kind, .path = text, .query = {}, .data = {}};
  };
  EXPECT_EQ(path(at("secret/db"), second_version), "GET/v1/secret/data/db");
  EXPECT_EQ(path(at("secret/data/db"), second_version), "GET/v1/secret/data/db");
  EXPECT_EQ(path(at("secret/metadata/db"), second_version), "GET/v1/secret/metadata/db");
  EXPECT_EQ(path(at("secret"), second_version), "GET/v1/secret/data");
  EXPECT_EQ(path(at("secret/database"), second_version), "GET/v1/secret/data/database");
  EXPECT_EQ(path(at("secret", Kind::list), second_version), "GET/v1/secret/metadata?list=true");
  EXPECT_EQ(path(at("secret/app", Kind::list), second_version), "GET/v1/secret/metadata/app?list=true");
  EXPECT_EQ(path(at("secret/metadata", Kind::list), second_version), "GET/v1/secret/metadata?list=true");
  const char* first = R"({"data":{"path":"secret/","type":"kv","options":null}})";
  EXPECT_EQ(path(at("secret/db"), first), "GET/v1/secret/db");
  EXPECT_EQ(path(at("secret/db"), "refused"), "GET/v1/secret/db");
  Question write{.kind = Kind::write, .path = "secret/db", .query = {}, .data = {{"a", "1"}}};
  EXPECT_EQ(path(write, second_version), R"(PUT/v1/secret/data/db {"data":{"a":"1"}})");
  EXPECT_EQ(path(write, first), R"(PUT/v1/secret/db {"a":"1"})");
}

TEST(VaultSecrets, AreRenewedAtTwoThirdsAndReadAnewAtTheirEnd) {
  Reading reading;
  const Question role{.kind = Question::Kind::read, .path = "database/creds/app", .query = {}, .data = {}};
  reading.secrets.ask(role);
  reading.due();
  reading.answer(200, "{}");
  reading.due();
  const char* given = R"({"lease_id":"l1","renewable":true,"lease_duration":90,"data":{"password":"a"}})";
  EXPECT_TRUE(reading.answer(200, given).is_new);
  EXPECT_EQ(reading.secrets.deadline() - reading.now.instant, 60s);
  reading.pass(60s);
  EXPECT_EQ(reading.next(), R"(PUT/v1/sys/leases/renew {"lease_id":"l1","increment":90})");
  EXPECT_FALSE(reading.answer(200, R"({"lease_id":"l1","renewable":true,"lease_duration":90})").is_new);
  EXPECT_EQ(reading.secrets.deadline() - reading.now.instant, 60s);
  reading.pass(60s);
  reading.due();
  // Vault grants only 15 seconds, because the lease is close to its maximum TTL.
  reading.answer(200, R"({"lease_id":"l1","renewable":true,"lease_duration":15})");
  EXPECT_EQ(reading.secrets.deadline() - reading.now.instant, 10s);
  reading.pass(10s);
  EXPECT_EQ(reading.next(), "GET/v1/database/creds/app");
  EXPECT_TRUE(
      reading.answer(200, R"({"lease_id":"l2","renewable":true,"lease_duration":90,"data":{"password":"b"}})").is_new);
  reading.pass(60s);
  reading.due();
  reading.answer(400, R"({"errors":["lease not found"]})");
  EXPECT_EQ(reading.next(), "GET/v1/database/creds/app");
}

TEST(VaultSecrets, AreReadAnewWithAnotherToken) {
  Reading reading;
  reading.secrets.ask({.kind = Question::Kind::read, .path = "secret/db", .query = {}, .data = {}});
  reading.due();
  reading.answer(200, second_version);
  reading.due();
  EXPECT_TRUE(reading.answer(200, R"({"data":{"data":{"a":"1"}}})").is_new);
  EXPECT_TRUE(reading.due().empty());
  reading.access.token = "another";
  EXPECT_EQ(reading.next(), "GET/v1/secret/data/db");
  EXPECT_FALSE(reading.answer(200, R"({"request_id":"2","data":{"data":{"a":"1"}}})").is_new);
}

TEST(VaultSecrets, AreNotRenewedOnceTheyAreForgotten) {
  Reading reading;
  const Question role{.kind = Question::Kind::read, .path = "database/creds/app", .query = {}, .data = {}};
  reading.secrets.ask(role);
  reading.due();
  reading.answer(200, "{}");
  reading.due();
  const char* given = R"({"lease_id":"l1","renewable":true,"lease_duration":90,"data":{"share":0.250}})";
  reading.answer(200, given);
  EXPECT_EQ(reading.secrets.text_of(role)->as_string(), given);
  reading.secrets.forget(role);
  EXPECT_EQ(reading.secrets.deadline(), Instant::never());
}

TEST(VaultSecrets, RenewTheTokenOfALoginAndTellOfAnotherOne) {
  Reading reading;
  reading.secrets.ask({.kind = Question::Kind::write, .path = "auth/approle/login", .query = {}, .data = {}});
  reading.due();
  reading.answer(200, "{}");
  reading.due();
  reading.answer(200, R"({"auth":{"client_token":"t1","renewable":true,"lease_duration":90}})");
  reading.pass(60s);
  const auto calls = reading.due();
  ASSERT_EQ(calls.size(), 1U);
  EXPECT_EQ(calls[0].url, "http://vault/v1/auth/token/renew-self");
  EXPECT_EQ(calls[0].headers.at("X-Vault-Token").at(0), "t1");
  reading.answer(403, R"({"errors":["permission denied"]})");
  EXPECT_EQ(reading.next(), "PUT/v1/auth/approle/login {}");
  EXPECT_TRUE(reading.answer(200, R"({"auth":{"client_token":"t2","renewable":true,"lease_duration":90}})").is_new);
}

TEST(VaultPaths, AreCleaned) {
  EXPECT_EQ(vault::cleaned_path("secret/data//db/"), "secret/data/db");
  EXPECT_EQ(vault::cleaned_path("../../a/./b/../c"), "a/c");
}

TEST(VaultSecrets, TellWhyTheyAreMissingOnce) {
  Reading reading;
  const Question question{.kind = Question::Kind::read, .path = "secret/none", .query = {}, .data = {}};
  reading.secrets.ask(question);
  reading.due();
  reading.answer(200, second_version);
  reading.due();
  EXPECT_EQ(reading.answer(404, R"({"errors":[]})").failure->text, "no secret exists at secret/data/none");
  for (int i = 0; i < 3; ++i) {
    reading.now.instant = reading.secrets.deadline();
    reading.due();
    EXPECT_FALSE(reading.answer(404, R"({"errors":[]})").failure.has_value());
  }
  EXPECT_EQ(reading.secrets.ask(question), nullptr);
  reading.now.instant = reading.secrets.deadline();
  reading.due();
  const auto refused = reading.answer(403, R"({"errors":["1 error occurred:\n\t* permission denied\n\n"]})");
  EXPECT_EQ(refused.failure->text, "Code: 403. Errors: 1 error occurred: * permission denied");
}

TEST(VaultPresence, TellsWhichVaultItIs) {
  vault::Presence presence("infra");
  Rng rng{1};
  Now now{{1}, {}};
  ASSERT_TRUE(presence.take_due(now, {}).has_value());
  EXPECT_EQ(presence.answered(now, {.error = "connection refused"}, rng).failure, "connection refused");
  now.instant = presence.deadline();
  ASSERT_TRUE(presence.take_due(now, {}).has_value());
  const auto news = presence.answered(now, {.status = 200, .body = R"({"version":"2.0.1","cluster_name":"c"})"}, rng);
  EXPECT_EQ(news.attributes.at("vault.infra.version"), "2.0.1");
  EXPECT_EQ(news.attributes.at("vault.infra.accessible"), "true");
  EXPECT_EQ(presence.deadline(), Instant::never());
}

}  // namespace
}  // namespace tests
