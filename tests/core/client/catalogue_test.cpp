// Tests where the client sends its tasks' queries, and which identity it uses.
#include "core/client/servers/catalogue.hpp"

#include <gtest/gtest.h>

namespace core::client {
namespace {

namespace rpc = wire::rpc;

const world::TaskKey web{"alloc-1", "web"};
const world::TaskKey other{"alloc-2", "web"};

class CatalogueTest : public testing::Test {
 protected:
  Catalogue catalogue;
  Rng rng{3};
  Now now{{1'000'000'000}, {1'795'349'799'000'000'000}};
  std::uint64_t calls = 0;

  /// Responds to the next request. Returns the request and the tasks that are notified.
  std::pair<rpc::ApiForward, std::vector<world::TaskKey>> exchange(std::uint32_t status, const std::string& body,
                                                                   const std::string& index = "7") {
    auto due = catalogue.take_due(now, "node-secret");
    if (!due) {
      ADD_FAILURE() << "nothing is asked";
      return {};
    }
    const rpc::CallId call{++calls};
    catalogue.put(due->first, call);
    return {due->second,
            catalogue.answered(now, call, rpc::ApiReply{status, {{"X-Nomad-Index", index}}, {body}, false}, rng)};
  }
};

using Keys = std::vector<world::TaskKey>;

TEST_F(CatalogueTest, VariablesAreReadWithTheTokenOfTheTask) {
  EXPECT_EQ(catalogue.ask_as("/v1/var/a?namespace=default", web), nullptr);
  const auto [tokens, first] = exchange(200, R"({"Tokens": {"default": "token-1"}, "RenewAfter": 0})");
  EXPECT_EQ(tokens.method, "PUT");
  EXPECT_EQ(tokens.target, "/v1/allocation/alloc-1/identities");
  EXPECT_EQ(tokens.headers,
            (std::map<std::string, std::string>{{"x-nomad-node-secret", "node-secret"}, {"x-nomad-task", "web"}}));
  EXPECT_EQ(first, Keys{web});
  const auto [read, second] = exchange(200, R"({"Items": {"k": "v"}})");
  EXPECT_EQ(read.target, "/v1/var/a?namespace=default&index=0&wait=60s");
  EXPECT_EQ(read.headers, (std::map<std::string, std::string>{{"x-nomad-token", "token-1"}}));
  EXPECT_EQ(second, Keys{web});
  EXPECT_EQ(catalogue.ask_as("/v1/var/a?namespace=default", web)->at("Items").at("k"), "v");
  EXPECT_EQ(catalogue.ask_as("/v1/var/a?namespace=default", other), nullptr) << "another may not read it";
}

TEST_F(CatalogueTest, WhatIsNotThereIsKnownNotToBe) {
  catalogue.ask_as("/v1/var/a", web);
  exchange(200, R"({"Tokens": {"default": "token-1"}})");
  EXPECT_EQ(exchange(404, "variable not found").second, Keys{web});
  ASSERT_NE(catalogue.ask_as("/v1/var/a", web), nullptr);
  EXPECT_TRUE(catalogue.ask_as("/v1/var/a", web)->is_null());
  now.instant += 1s;
  EXPECT_EQ(exchange(200, R"({"Items": {}})", "8").first.target, "/v1/var/a?index=7&wait=60s");
}

TEST_F(CatalogueTest, TokensAreRenewedInTime) {
  catalogue.identities(web);
  exchange(200, R"({"Tokens": {"aws": "1"}, "RenewAfter": 1800000000000})");
  EXPECT_EQ(catalogue.deadline(), now.instant + 30min);
  now.instant += 30min;
  EXPECT_EQ(exchange(200, R"({"Tokens": {"aws": "2"}, "RenewAfter": 0})").second, Keys{web});
  EXPECT_EQ(catalogue.deadline(), Instant::never());
}

TEST_F(CatalogueTest, ARefusalIsFollowedByANewToken) {
  catalogue.ask_as("/v1/var/a", web);
  exchange(200, R"({"Tokens": {"default": "old"}, "RenewAfter": 0})");
  EXPECT_EQ(exchange(403, "Permission denied").second, Keys{web}) << "it logs the refusal";
  now.instant += 10s;
  EXPECT_EQ(exchange(403, "Permission denied").first.method, "GET") << "the task may come to be allowed to read it";
  now.instant += 5min;
  exchange(403, "Permission denied");
  EXPECT_EQ(exchange(200, R"({"Tokens": {"default": "new"}, "RenewAfter": 0})").first.method, "PUT");
  now.instant += 10s;
  EXPECT_EQ(exchange(200, R"({"Items": {}})").first.headers.at("x-nomad-token"), "new");
}

TEST_F(CatalogueTest, ServicesAreAskedForOnceForAll) {
  catalogue.ask("/v1/services?namespace=default", web);
  catalogue.ask("/v1/services?namespace=default", other);
  const auto [asked, told] = exchange(200, "[]");
  EXPECT_TRUE(asked.headers.empty());
  EXPECT_EQ(told, (Keys{web, other}));
  catalogue.forget(web);
  catalogue.forget(other);
  EXPECT_EQ(catalogue.deadline(), Instant::never());
}

}  // namespace
}  // namespace core::client
