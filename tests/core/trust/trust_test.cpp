// Failures of other systems' certificate management, and what a restore must leave alone.
#include <set>

#include <gtest/gtest.h>

#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/credentials.hpp"
#include "core/trust/invitation.hpp"
#include "core/trust/server_hint.hpp"

namespace core::trust {
namespace {

constexpr Duration one_year = 365 * 24h;
constexpr WallTime today = WallTime{0} + 57 * one_year;

class ManagedCluster : public testing::Test {
 protected:
  ManagedCluster() {
    model::ClusterTrust first{.region = "global", .certificate_ttl = default_certificate_ttl};
    add_authority(first, "first", today);
    EXPECT_EQ(apply(state::SetClusterTrust{first}), "");
  }

  std::string apply(const state::Command& command) { return state.apply(state.log_index() + 1, command).error; }
  static boost::json::object request(const std::string& name, const char* secret = "") {
    return join_request({.name = name}, crypto::generate_key(crypto::KeyKind::ecdsa, crypto::sha256(name)), secret);
  }
  model::ClusterMember certified(const std::string& name, const std::string& token_id = "") const {
    model::ClusterMember member = read_join_request(request(name)).value();
    member.token_id = token_id;
    EXPECT_TRUE(certify(*trust_of(state), member, name, today));
    return member;
  }
  void replace_authority(WallTime at) {
    model::ClusterTrust changed = *trust_of(state);
    add_authority(changed, std::to_string(state.index()), at);
    retire_old_authorities(changed);
    EXPECT_EQ(apply(state::SetClusterTrust{changed}), "");
  }
  bool admits(const model::ClusterMember& member) const {
    return admit(credentials_of(state, {}), &state, Peer(member.certificate)).has_value();
  }

  state::State state;
};

TEST_F(ManagedCluster, AnImplausibleClockIsRefused) {
  EXPECT_TRUE(clock_problem(WallTime{0}).contains("1970"));
  EXPECT_NE(clock_problem(today + 100 * one_year), "");
  EXPECT_EQ(clock_problem(today), "");
}

TEST_F(ManagedCluster, WhatALeaderSignsDuringAClockJumpIsValidAfterIt) {
  const std::string first = credentials_of(state, {}).authorities;
  for (const Duration jump : {-50 * one_year, 30 * one_year}) {
    model::ClusterMember member = certified("a");
    replace_authority(today + jump);
    ASSERT_TRUE(certify(*trust_of(state), member, "again", today + jump));
    EXPECT_EQ(crypto::chain_problem(credentials_of(state, member).certificate, first, today), "");
  }
}

TEST_F(ManagedCluster, RenewalsAreSpreadOutAndAtMostThreeInALifetime) {
  std::set<std::int64_t> days;
  for (int number = 0; number < 40; ++number) days.insert((certified(std::to_string(number)).renew_time - today) / 24h);
  EXPECT_GE(*days.begin(), 30);
  EXPECT_LE(*days.rbegin(), 45);
  EXPECT_GE(days.size(), 10U);
}

TEST_F(ManagedCluster, TheWholeChainIsValidForDecadesWithThePreviousCa) {
  model::ClusterMember member = certified("a");
  for (WallTime at = today; at < today + 60 * one_year; at = at + authority_replaced_after) {
    const std::string previous = credentials_of(state, {}).authorities;
    replace_authority(at);
    const WallTime last_day = at + authority_replaced_after;
    ASSERT_TRUE(certify(*trust_of(state), member, "again", last_day));
    EXPECT_EQ(crypto::chain_problem(credentials_of(state, member).certificate, previous, last_day), "");
    EXPECT_NE(crypto::chain_problem(credentials_of(state, member).certificate, previous, last_day + one_year), "");
  }
}

TEST_F(ManagedCluster, ARetiredCaAdmitsOnlyMembers) {
  const model::ClusterMember absent = certified("absent");
  const model::ClusterMember minted = certified("minted");
  apply(state::AddMember{absent});
  EXPECT_TRUE(admits(minted));
  replace_authority(today);
  EXPECT_FALSE(admits(minted));
  EXPECT_TRUE(admits(absent));
}

TEST_F(ManagedCluster, OnlyTheCaCanSayWhereTheLeaderIs) {
  const Address rpc = Address::parse("10.0.0.9:4647").value();
  const Credentials client = credentials_of(state, {});
  // A member's name stands where a hint has its address.
  EXPECT_EQ(read_server_hint(client, certified("10.0.0.66").certificate), std::nullopt);
  replace_authority(today);
  EXPECT_EQ(read_server_hint(client, server_hint(state, rpc, "secret")), rpc);

  model::ClusterTrust other{.region = "global"};
  add_authority(other, "other", today);
  state::State stranger;
  stranger.apply(1, state::SetClusterTrust{other});
  EXPECT_EQ(read_server_hint(client, server_hint(stranger, rpc, "secret")), std::nullopt);
  EXPECT_EQ(read_server_hint(client, "10.0.0.9:4647"), std::nullopt);
}

TEST_F(ManagedCluster, AServerNameIsADnsNameOrAnIpAddress) {
  for (const char* name : {"nomad.example.com", "*.example.com", "LB-1", "192.0.2.1", "2001:db8::1"})
    EXPECT_EQ(server_name_problem(name), "") << name;
  for (const char* name : {"", "a..b", "a b", "a,b", "https://a", "a:4646", "192.0.2.1:4646", "192.0.2.300"})
    EXPECT_NE(server_name_problem(name), "") << name;
}

TEST_F(ManagedCluster, AProofIsOfNoUseWithAnotherToken) {
  boost::json::object stolen = request("a", "one");
  EXPECT_TRUE(read_join_request(stolen));
  stolen["Secret"] = request("b", "two").at("Secret");
  EXPECT_FALSE(read_join_request(stolen));
}

TEST_F(ManagedCluster, ARestoreRevivesNoKeyTokenOrCa) {
  model::ClusterMember removed = certified("removed");
  const model::AclToken root = give_token(removed, "accessor", "secret", today);
  apply(state::AddMember{removed, root});
  apply(state::PutRows{
      {{state::JoinTokenRecord{std::make_shared<model::JoinToken>(model::JoinToken{.id = "once", .max_uses = 1})}}},
      today});
  state::RestoreSnapshot restore{"restore", 0, true, {}, today};
  state.dump([&](const state::Record& record) {
    restore.entries.push_back({record});
    return true;
  });
  ASSERT_EQ(apply(state::AddMember{certified("a", "once")}), "");
  apply(state::RemoveMember{removed.key_id});
  EXPECT_FALSE(admits(removed));
  replace_authority(today);

  ASSERT_EQ(apply(restore), "");
  EXPECT_FALSE(admits(removed));
  EXPECT_EQ(state.token_by_secret("secret"), nullptr);
  EXPECT_TRUE(apply(state::AddMember{certified("b", "once")}).contains("used up"));
  EXPECT_EQ(trust_of(state)->authorities.back().generation, 2U);
  EXPECT_EQ(state.hash(), state.recomputed_hash());
}

}  // namespace
}  // namespace core::trust
