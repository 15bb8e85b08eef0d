// Tests what a managed cluster says about its members, and who gets a gossip key from its routes.
#include <gmock/gmock.h>

#include "core/base/base64.hpp"
#include "core/trust/authority.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class ManagedMembers : public Api {
 protected:
  static constexpr Duration ttl = 90 * 24h;
  const std::string key = base::to_base64(std::string(32, 'k'));

  ManagedMembers() {
    apply(state::SetClusterTrust{
        {.authorities = {{}}, .region = "global", .certificate_ttl = ttl, .gossip_key = key, .gossip_keyring = {key}}});
  }
  void add_member(const std::string& name, bool is_server) {
    const model::ClusterMember member{.key_id = name,
                                      .name = name,
                                      .server = is_server,
                                      .rpc_address = "10.0.0.2:4647",
                                      .expiration_time = now.wall + ttl,
                                      .renew_time = now.wall + ttl / 2,
                                      .join_time = now.wall};
    ASSERT_EQ(apply(state::AddMember{member}).error, "");
  }
  /// Each as "KIND: ADVICE".
  std::vector<std::string> problems() {
    std::vector<std::string> out;
    const boost::json::value overview = boost::json::parse(get("/v1/overview").body);
    for (const auto& one : overview.at("RootCauses").as_array())
      out.push_back(std::string(one.at("Kind").as_string()) + ": " + std::string(one.at("Advice").as_string()));
    return out;
  }
  std::string first_status() {
    return std::string(boost::json::parse(get("/v1/cluster/members").body).at(0).at("Status").as_string());
  }
};

TEST_F(ManagedMembers, AClientWithoutANodeIsAProblemAfterItHadTimeToStart) {
  add_member("a", false);
  add_member("server", true);
  EXPECT_EQ(first_status(), "no node");
  EXPECT_THAT(problems(), ElementsAre());
  now.wall = now.wall + 2min;
  EXPECT_THAT(problems(), ElementsAre(AllOf(HasSubstr("member-without-node"), HasSubstr("`nomad cluster leave a`"))));

  model::Node node;
  node.id = rng.uuid();
  node.name = "a";
  node.status = model::NodeStatus::down;
  ASSERT_EQ(apply(state::RegisterNode{node, {}, now.wall}).error, "");
  EXPECT_EQ(first_status(), "down");
  EXPECT_THAT(problems(), ElementsAre(AllOf(HasSubstr("node-down"), HasSubstr("`nomad cluster leave a`"))));
}

TEST_F(ManagedMembers, AServerOutsideRaftIsOneProblem) {
  add_member("a", true);
  now.wall = now.wall + 2min;
  EXPECT_EQ(first_status(), "server only");
  view.troubled = {{.name = "a.global", .impairment = "", .is_working = true, .is_peer = false}};
  EXPECT_EQ(first_status(), "not a peer");
  EXPECT_THAT(problems(), ElementsAre(AllOf(HasSubstr("server-not-peer"), HasSubstr("`nomad cluster rejoin` on a"))));
  view.troubled.front().is_working = false;
  const auto has_failed = ElementsAre(AllOf(HasSubstr("server-failed"), HasSubstr("`nomad cluster leave a`")));
  EXPECT_THAT(problems(), has_failed);
  view.troubled = {{"10.0.0.2:4647", ""}};
  EXPECT_THAT(problems(), has_failed);
}

TEST_F(ManagedMembers, CertificatesThatTheLeaderDoesNotRenewAreOneProblem) {
  add_member("a", true);
  add_member("b", true);
  now.wall = now.wall + ttl / 2 + 1min;
  EXPECT_THAT(problems(), ElementsAre());
  now.wall = now.wall + 1h;
  EXPECT_THAT(problems(), ElementsAre(HasSubstr("renewal-failed")));
}

TEST_F(ManagedMembers, NoGossipKeyIsAddedWhileAServerIsLeaving) {
  add_member("a", true);
  const std::string other = base::to_base64(std::string(32, 'o'));
  const std::string body = R"({"Key": ")" + other + R"("})";
  EXPECT_EQ(write("PUT", "/v1/agent/keyring/install", body).status, 200);
  EXPECT_EQ(write("PUT", "/v1/agent/keyring/use", body).status, 200);
  EXPECT_THAT(trust::trust_of(view.held)->gossip_keyring, ElementsAre(other, key));
  EXPECT_EQ(trust::trust_of(view.held)->gossip_key, other);
  apply(state::RemoveMember{"a", true});
  EXPECT_EQ(write("PUT", "/v1/agent/keyring/install", body).status, 409);
}

}  // namespace
}  // namespace core::api::tests
