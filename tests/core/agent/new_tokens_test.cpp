// A new token is valid on every agent as soon as the create request returns, even on a lagging follower.
#include <string>
#include <vector>

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class NewTokens : public Servers {
 protected:
  static void with_acls(Config& config) { config.acl.enabled = true; }

  // Starts three servers, one of which receives the leader's messages 40 ms late.
  void SetUp() override {
    start(0);
    for (int i = 0; i < 3; ++i) start_server(3, i > 0 ? "10.0.0.1" : "", with_acls);
    ASSERT_TRUE(wait_for([&] { return leader().has_value(); }));
    run(2s);
    manager_ = boost::json::parse(answer(*leader(), "PUT", "/v1/acl/bootstrap").body).at("SecretID").as_string();
    late_ = follower();
    world().network().set_link(*leader(), late_, {.latency = io_sim::Distribution::constant(40ms)});
  }

  /// Creates a token for subsequent requests and returns its accessor ID.
  std::string make_token() {
    token = manager_;
    const auto made = boost::json::parse(answer(*leader(), "PUT", "/v1/acl/token", R"({"Type":"management"})").body);
    token = made.at("SecretID").as_string();
    EXPECT_EQ(server(late_).state().token_by_secret(token), nullptr) << "the follower is to lag behind";
    return std::string(made.at("AccessorID").as_string());
  }

  std::string manager_;
  NodeId late_ = 0;
};

TEST_F(NewTokens, CountAtAFollower) {
  for (const char* const path : {"/v1/agent/members", "/v1/jobs?stale"}) {
    make_token();
    EXPECT_EQ(answer(late_, "GET", path).status, 200) << path;
  }
}

TEST_F(NewTokens, CountAtEveryClient) {
  // Clients choose their own server. With ten clients, some choose the lagging one.
  std::vector<NodeId> clients;
  for (int i = 0; i < 10; ++i)
    clients.push_back(start_client("10.0.0." + std::to_string(late_ + 1), "global", with_acls));
  run(5s);
  for (const NodeId client : clients) {
    make_token();
    EXPECT_EQ(answer(client, "GET", "/v1/agent/servers").status, 200);
  }
}

TEST_F(NewTokens, EndAtAFollowerWhenTheyAreDeleted) {
  const std::string accessor = make_token();
  ASSERT_EQ(answer(late_, "GET", "/v1/agent/members").status, 200);
  ASSERT_EQ(answer(*leader(), "DELETE", "/v1/acl/token/" + accessor).status, 200);
  run(300ms);
  const Reply refused = answer(late_, "GET", "/v1/agent/members");
  EXPECT_EQ(refused.status, 403);
  EXPECT_EQ(refused.body, "Permission denied: ACL token not found");
}

TEST_F(NewTokens, AreNeitherTakenNorCalledUnknownWhenTheLeaderIsSilent) {
  for (NodeId node = 0; node < 3; ++node)
    if (node != late_) world().pause(node);
  token = "00000000-1111-2222-3333-444444444444";
  const Reply refused = answer(late_, "GET", "/v1/agent/members");
  EXPECT_EQ(refused.status, 500);
  EXPECT_TRUE(refused.body.starts_with("server is not ready")) << refused.body;
}

}  // namespace
}  // namespace core::agent
