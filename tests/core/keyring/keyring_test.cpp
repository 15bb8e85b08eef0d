// Tests encryption and signing with root keys.
#include <string>

#include <gtest/gtest.h>
#include <boost/json/serialize.hpp>

#include "core/crypto/token.hpp"
#include "core/keyring/extra_claims.hpp"
#include "core/keyring/identities.hpp"
#include "core/keyring/items.hpp"
#include "core/keyring/node_identities.hpp"
#include "core/keyring/root_keys.hpp"

namespace core::keyring {
namespace {

using model::RootKeyState;
using model::VariableChange;

constexpr WallTime noon{1'795'349'799'000'000'000};

class Keyring : public testing::Test {
 protected:
  state::State state;
  Rng rng{3};
  std::uint64_t index = 0;

  std::string apply(const state::Command& command) { return state.apply(++index, command).error; }
  std::string rotate(const std::string& id, bool full = false) {
    return apply(rotation(state, make_root_key("secret", id, noon), full, noon));
  }
  model::Variable variable(const Items& items) {
    model::Variable out;
    out.namespace_ = "default";
    out.path = "app/db";
    EXPECT_TRUE(seal_items(state, items, rng, out));
    return out;
  }
  state::Ref<model::Variable> stored() { return state.row<state::Variables>(state::pair_key("default", "app/db")); }
};

TEST_F(Keyring, KeysAreTheirSecretsAndIds) {
  const auto one = make_root_key("secret", "a", noon);
  EXPECT_EQ(sealing_key(one), sealing_key(make_root_key("secret", "a", noon)));
  EXPECT_NE(sealing_key(one), sealing_key(make_root_key("secret", "b", noon)));
  EXPECT_NE(sealing_key(one), sealing_key(make_root_key("another", "a", noon)));
  EXPECT_EQ(sealing_key(one)->size(), 32U);
  EXPECT_NE(one.wrapped_key.data, *sealing_key(one));
  auto damaged = one;
  damaged.wrapping_key.data[0] ^= 1;
  EXPECT_EQ(sealing_key(damaged), std::nullopt);
}

TEST_F(Keyring, NothingIsSealedWithoutAKey) {
  model::Variable none;
  EXPECT_FALSE(seal_items(state, {{"a", "b"}}, rng, none));
  EXPECT_EQ(sign_claims(state, {}), "");
}

TEST_F(Keyring, VariablesOpenWhereTheyBelong) {
  EXPECT_EQ(rotate("k1"), "");
  const Items items{{"user", "admin"}, {"word", "\x01\"\\ \xc3\xa4"}};
  model::Variable sealed = variable(items);
  EXPECT_EQ(sealed.data.data.find("admin"), std::string::npos);
  EXPECT_EQ(open_items(state, sealed), items);
  EXPECT_NE(variable(items).data.data, sealed.data.data) << "the nonce is another";
  sealed.path = "app/other";
  EXPECT_EQ(open_items(state, sealed), std::nullopt);
}

TEST_F(Keyring, RotationLeavesOldVariablesReadable) {
  EXPECT_EQ(rotate("k1"), "");
  EXPECT_EQ(apply(state::ChangeVariable{VariableChange::set, variable({{"a", "1"}}), noon}), "");
  EXPECT_EQ(rotate("k2"), "");
  EXPECT_EQ(active_key(state)->key_id, "k2");
  EXPECT_EQ(state.row<state::RootKeys>("k1")->state, RootKeyState::inactive);
  EXPECT_EQ(open_items(state, *stored()), (Items{{"a", "1"}}));
  const state::DeleteRows removal{{row_of(*state.row<state::RootKeys>("k1"))}, noon};
  EXPECT_EQ(apply(removal), "root key in use, cannot delete");

  EXPECT_EQ(rotate("k3", true), "");
  EXPECT_EQ(state.row<state::RootKeys>("k1")->state, RootKeyState::rekeying);
  const std::uint64_t before = stored()->modify_index;
  model::Variable anew = variable({{"a", "1"}});
  EXPECT_TRUE(apply(state::ChangeVariable{VariableChange::reseal, anew, noon}).starts_with("cas error"));
  anew.modify_index = before;
  EXPECT_EQ(apply(state::ChangeVariable{VariableChange::reseal, anew, noon}), "");
  EXPECT_EQ(stored()->key_id, "k3");
  EXPECT_EQ(stored()->modify_index, before) << "nobody who reads it sees a change";
  EXPECT_EQ(open_items(state, *stored()), (Items{{"a", "1"}}));
  EXPECT_EQ(apply(removal), "");
  EXPECT_EQ(apply(state::DeleteRows{{row_of(*active_key(state))}, noon}),
            "active root key cannot be deleted - call rotate first");
}

TEST_F(Keyring, WhatAKeySealedThatIsGoneIsNotStored) {
  EXPECT_EQ(rotate("k1"), "");
  const model::Variable late = variable({{"a", "1"}});
  EXPECT_EQ(rotate("k2"), "");
  EXPECT_EQ(apply(state::DeleteRows{{row_of(*state.row<state::RootKeys>("k1"))}, noon}), "");
  EXPECT_EQ(apply(state::ChangeVariable{VariableChange::set, late, noon}), "root key k1 not found");
}

class Identities : public Keyring {
 protected:
  void SetUp() override {
    EXPECT_EQ(rotate("k1"), "");
    model::Job job;
    job.namespace_ = "default";
    job.id = job.name = "web/dispatch-1";
    job.parent_id = "web";
    job.task_groups.emplace_back().name = "group";
    model::Task& server = job.task_groups[0].tasks.emplace_back();
    server.name = "server";
    server.vault.emplace().role = "shop";
    EXPECT_EQ(apply(state::RegisterJob{job, {}, {}, noon}), "");
    model::Node node;
    node.id = "n1";
    EXPECT_EQ(apply(state::RegisterNode{node, {}, noon}), "");
    model::Allocation alloc;
    alloc.id = "a1";
    alloc.node_id = "n1";
    alloc.namespace_ = "default";
    alloc.job_id = job.id;
    alloc.task_group = "group";
    state::ApplyPlanResult plan;
    plan.job = state.job("default", job.id);
    plan.placements.push_back(alloc);
    plan.time = noon;
    EXPECT_EQ(apply(plan), "");
  }
  std::string token(const model::WorkloadIdentity& identity) {
    const auto alloc = state.alloc("a1");
    return sign_claims(state, claims_of(*alloc, *alloc->job, "server", identity, {"global", ""}, "id", noon,
                                        extra_claims(state, *alloc, *alloc->job, "server", identity)));
  }
};

TEST_F(Identities, SayWhoShowsThem) {
  const auto claims = crypto::parse_token(token({}))->claims;
  EXPECT_EQ(claims.at("sub"), "global:default:web:group:server:default");
  EXPECT_EQ(claims.at("aud"), "nomadproject.io");
  EXPECT_FALSE(claims.contains("exp"));
  const auto workload = workload_of(state, token({}), noon);
  ASSERT_TRUE(workload);
  EXPECT_EQ(workload->alloc->id, "a1");
  EXPECT_EQ(workload->job_id, "web");
  EXPECT_EQ(workload->task, "server");
  EXPECT_EQ(public_keys(state).size(), 1U);
}

TEST_F(Identities, ForOthersOrOfAnotherTimeAreNobody) {
  model::WorkloadIdentity aws;
  aws.name = "aws";
  aws.audience = {"sts.amazonaws.com"};
  EXPECT_FALSE(workload_of(state, token(aws), noon));
  aws.audience = {"nomadproject.io"};
  aws.ttl = 1h;
  EXPECT_TRUE(workload_of(state, token(aws), noon + 59min));
  EXPECT_FALSE(workload_of(state, token(aws), noon + 1h));
  std::string changed = token({});
  changed[changed.size() / 2] = changed[changed.size() / 2] == 'A' ? 'B' : 'A';
  EXPECT_FALSE(workload_of(state, changed, noon));
  EXPECT_FALSE(workload_of(state, "", noon));
}

TEST_F(Identities, SayWhatTheirNamespaceWants) {
  EXPECT_FALSE(crypto::parse_token(token({}))->claims.contains("extra_claims"));
  model::Namespace web;
  web.name = "default";
  web.required_extra_claims = {{"who", "${job.id}/${task.name} on ${node.id}"}, {"odd", "${nothing} ${job.id"}};
  web.optional_extra_claims = {{"group", "${group.name}"}, {"never", "x"}};
  EXPECT_EQ(apply(state::PutRows{{{state::NamespaceRecord{std::make_shared<const model::Namespace>(web)}}}, noon}), "");
  model::WorkloadIdentity identity;
  identity.extra_claims = {"group", "unknown"};
  EXPECT_EQ(boost::json::serialize(crypto::parse_token(token(identity))->claims.at("extra_claims")),
            R"({"group":"group","odd":"${nothing} ${job.id","who":"web/server on n1"})");
}

TEST_F(Identities, ForVaultNameTheRoleOfTheirTask) {
  model::Namespace web;
  web.name = "default";
  web.required_extra_claims = {{"as", "${vault.role}"}};
  EXPECT_EQ(apply(state::PutRows{{{state::NamespaceRecord{std::make_shared<const model::Namespace>(web)}}}, noon}), "");
  model::WorkloadIdentity identity;
  identity.name = "vault_default";
  const auto claims = crypto::parse_token(token(identity))->claims;
  EXPECT_EQ(claims.at("vault_role"), "shop");
  EXPECT_EQ(claims.at("extra_claims").at("as"), "shop");
  EXPECT_FALSE(claims.contains("vault_namespace"));
  EXPECT_FALSE(crypto::parse_token(token({}))->claims.contains("vault_role"));
}

class NodeIdentities : public Identities {
 protected:
  std::string signed_at(WallTime now) {
    const auto node = state.node("n1");
    return sign_claims(state, node_claims(*node, node_identity_ttl(state, node->node_pool), {"global", ""}, "id", now));
  }
  bool is_due(const std::string& shown, WallTime now) {
    return is_renewal_due(state, *node_identity(state, shown, now), *state.node("n1"), now);
  }
};

TEST_F(NodeIdentities, AreRenewedWhenAThirdIsLeftAndWhenTheirKeySignsNoMore) {
  const std::string shown = signed_at(noon);
  EXPECT_EQ(crypto::parse_token(shown)->claims.at("sub"), "node:global:default:n1:default");
  EXPECT_FALSE(is_due(shown, noon + 15h));
  EXPECT_TRUE(is_due(shown, noon + 17h));
  EXPECT_FALSE(node_identity(state, shown, noon + 24h));
  EXPECT_EQ(rotate("k2"), "");
  EXPECT_TRUE(is_due(shown, noon));
  EXPECT_FALSE(is_due(signed_at(noon), noon));
}

TEST_F(NodeIdentities, AreNobodyElses) {
  const std::string shown = signed_at(noon);
  model::Node node = *state.node("n1");
  node.secret_id = "secret";
  EXPECT_TRUE(is_shown_by(state, node, shown, noon));
  EXPECT_TRUE(is_shown_by(state, node, "secret", noon));
  EXPECT_FALSE(is_shown_by(state, node, "", noon));
  EXPECT_FALSE(is_shown_by(state, node, token({}), noon)) << "a task's is none";
  EXPECT_FALSE(workload_of(state, shown, noon)) << "nor is a node's a task's";
  node.id = "n2";
  EXPECT_FALSE(is_shown_by(state, node, shown, noon));
}

}  // namespace
}  // namespace core::keyring
