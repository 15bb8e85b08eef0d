// Tests when the leader of a managed cluster stores and replaces the gossip keys.
#include "core/server/membership/gossip_keyring.hpp"

#include "core/base/base64.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/gossip_keys.hpp"
#include "tests/core/server/decision_table.hpp"

namespace tests::gossip_keyring {
namespace {

struct StoredGossipKeys : testing::Test {
  DutyBench<core::server::GossipKeyring> bench;
  const std::vector<std::string> in_use{core::base::to_base64(std::string(32, 'k'))};

  StoredGossipKeys() {
    bench.level = core::trust::level_of_gossip_keys;
    bench.keys_of_gossip = {std::string(32, 'k')};
    bench.apply(state::SetClusterTrust{{.authorities = {{}}, .gossip_key = "stale"},
                                       {{.key_id = "a", .name = "a", .server = true},
                                        {.key_id = "b", .name = "b", .server = true},
                                        {.key_id = "c", .name = "c", .server = true},
                                        {.key_id = "client", .name = "client"}}});
  }
  std::vector<std::string> keys_at_rest() {
    for (int round = 0; round < 3; ++round) {
      bench.wait(1s);
      bench.commit();
    }
    return core::trust::trust_of(bench.world.state)->gossip_keyring;
  }
};

TEST_F(StoredGossipKeys, AreThoseInUseOnceAllServersAreUpgraded) {
  bench.level = 5;
  EXPECT_TRUE(keys_at_rest().empty());
  bench.level = core::trust::level_of_gossip_keys;
  EXPECT_EQ(keys_at_rest(), in_use);
  EXPECT_EQ(core::trust::trust_of(bench.world.state)->gossip_key, in_use.front());
}

TEST_F(StoredGossipKeys, AreReplacedAfterTheUpgradeIfAServerWasRemovedBefore) {
  bench.level = 5;
  bench.apply(state::RemoveMember{"a"});
  EXPECT_FALSE(core::trust::trust_of(bench.world.state)->gossip_keyring_exposed) << "release 0.5.0 lacks the field";
  bench.level = core::trust::level_of_gossip_keys;
  const auto keys = keys_at_rest();
  EXPECT_EQ(keys.size(), 1U);
  EXPECT_NE(keys, in_use);
}

TEST_F(StoredGossipKeys, AreReplacedOnlyWhenNoRemovedOrLeavingServerCanGetTheLog) {
  ASSERT_EQ(keys_at_rest(), in_use);
  bench.apply(state::RemoveMember{"client"});
  bench.apply(state::RemoveMember{"a", true});
  bench.apply(state::RemoveMember{"b", true});
  EXPECT_FALSE(core::trust::may_have_gossip_keys(bench.world.state, "a"));
  EXPECT_TRUE(core::trust::may_have_gossip_keys(bench.world.state, "c"));
  bench.apply(state::RemoveMember{"a"});
  EXPECT_EQ(keys_at_rest(), in_use);
  bench.apply(state::RemoveMember{"b"});
  const auto keys = keys_at_rest();
  EXPECT_EQ(keys.size(), 1U);
  EXPECT_NE(keys, in_use);
  EXPECT_EQ(keys_at_rest(), keys);
}

TEST_F(StoredGossipKeys, StayWhenAClientIsRemoved) {
  ASSERT_EQ(keys_at_rest(), in_use);
  bench.apply(state::RemoveMember{"client"});
  EXPECT_EQ(keys_at_rest(), in_use);
}

}  // namespace
}  // namespace tests::gossip_keyring
