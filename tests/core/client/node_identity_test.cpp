// Tests that the node identity is obtained, stored, presented and renewed before it expires.
#include <gtest/gtest.h>
#include <boost/json/object.hpp>

#include "core/crypto/signature.hpp"
#include "core/crypto/token.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
namespace rpc = core::wire::rpc;

class NodeIdentity : public testing::Test {
 protected:
  Rig rig;

  void SetUp() override {
    while (rig.calls<rpc::NodeRegister>().empty()) ASSERT_TRUE(rig.step());
    rig.crash();
    rig.identity_ = token(24h);
    rig.boot();
  }
  std::string token(Duration ttl) const {
    const std::int64_t now = rig.now_.wall.unix_ns / 1'000'000'000;
    return crypto::sign_token(
        crypto::ed25519_key(std::string(32, 'k')), "key",
        {{"nomad_node_id", rig.calls<rpc::NodeRegister>()[0].second.node->id}, {"iat", now}, {"exp", now + ttl / 1s}});
  }
  rpc::NodeHeartbeat last_heartbeat() const { return rig.calls<rpc::NodeHeartbeat>().back().second; }
  bool asks_for_another(Duration within) {
    const std::size_t before = rig.calls<rpc::NodeHeartbeat>().size();
    rig.run(within);
    const auto all = rig.calls<rpc::NodeHeartbeat>();
    return std::any_of(all.begin() + static_cast<std::ptrdiff_t>(before), all.end(),
                       [](const auto& one) { return one.second.wants_identity; });
  }
};

TEST_F(NodeIdentity, TakesThePlaceOfTheSecretAlsoAfterARestart) {
  rig.run(1min);
  EXPECT_EQ(last_heartbeat().secret_id, rig.identity_);
  EXPECT_FALSE(last_heartbeat().wants_identity);
  EXPECT_EQ(rig.calls<rpc::NodeAllocsWanted>().back().second.secret_id, rig.identity_);
  EXPECT_EQ(rig.disk_.at("client/identity"), rig.identity_);
  rig.crash();
  rig.boot();
  rig.run(1min);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().back().second.identity, rig.identity_);
  EXPECT_FALSE(rig.calls<rpc::NodeRegister>().back().second.wants_identity);
  EXPECT_EQ(last_heartbeat().secret_id, rig.identity_);
}

TEST_F(NodeIdentity, ThatIsRefusedGivesWayToTheSecretUntilThereIsAnother) {
  rig.run(1min);
  rig.refused_identity_ = rig.identity_;
  rig.identity_ = token(12h);
  rig.run(30s);
  EXPECT_EQ(last_heartbeat().secret_id, rig.identity_);
  const auto all = rig.calls<rpc::NodeHeartbeat>();
  const auto by_secret = std::ranges::find_if(all, [&](const auto& one) {
    return one.first > Instant{} + 1min && one.second.secret_id == rig.client_->node().secret_id;
  });
  ASSERT_NE(by_secret, all.end());
  EXPECT_TRUE(by_secret->second.wants_identity);
  EXPECT_EQ(by_secret->first, std::prev(by_secret)->first) << "at once";
}

TEST_F(NodeIdentity, IsRenewedWhenAThirdOfItIsLeftHoweverShortItIs) {
  rig.run(1min);
  EXPECT_FALSE(asks_for_another(15h));
  rig.identity_ = token(10s);
  EXPECT_TRUE(asks_for_another(90min));
  for (int i = 0; i < 5; ++i) {
    rig.identity_ = token(10s);
    EXPECT_TRUE(asks_for_another(8s));
  }
}

TEST_F(NodeIdentity, IsRenewedAtAnOperatorsWish) {
  rig.run(1min);
  const std::string old = rig.identity_;
  rig.identity_ = token(12h);
  rig.tell(client::IdentityRenewalWanted{});
  rig.run(0s);
  EXPECT_EQ(rig.client_->identity(), rig.identity_);
  EXPECT_NE(rig.client_->identity(), old);
}

}  // namespace
}  // namespace tests
