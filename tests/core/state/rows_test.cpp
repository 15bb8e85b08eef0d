// Tests direct row writes, ACL bootstrap and variables.
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "core/state/watch.hpp"
#include "tests/core/state/builders.hpp"

namespace core::state {
namespace {

using namespace tests;

SnapshotEntry policy(std::string name) {
  model::AclPolicy policy;
  policy.name = std::move(name);
  return {AclPolicyRecord{std::make_shared<const model::AclPolicy>(std::move(policy))}};
}

model::AclToken token(std::string accessor, std::string secret) {
  model::AclToken token;
  token.accessor_id = std::move(accessor);
  token.secret_id = std::move(secret);
  return token;
}

SnapshotEntry row(model::AclToken token) {
  return {AclTokenRecord{std::make_shared<const model::AclToken>(std::move(token))}};
}

TEST(WholeRows, KeepTheIndexTheyWereMadeAt) {
  Store store;
  store.ok(PutRows{{policy("a"), policy("b")}, at(1)});
  store.ok(PutRows{{policy("a")}, at(2)});
  const auto found = store.state.row<AclPolicies>("a");
  ASSERT_NE(found, nullptr);
  EXPECT_EQ(found->modify_index, store.state.index());
  EXPECT_EQ(found->create_index, store.state.row<AclPolicies>("b")->create_index);
  store.ok(DeleteRows{{policy("a"), policy("none")}, at(3)});
  EXPECT_EQ(store.state.row<AclPolicies>("a"), nullptr);
}

TEST(WholeRows, AreAllWrittenOrNone) {
  Store store;
  EXPECT_EQ(store.refused(PutRows{{policy("a"), policy("")}, at(1)}), "missing row ID");
  EXPECT_EQ(store.state.row<AclPolicies>("a"), nullptr);
  const auto node = std::make_shared<const model::Node>(tests::node("n1"));
  EXPECT_EQ(store.refused(PutRows{{policy("a"), {NodeRecord{node}}}, at(1)}), "this table does not support PutRows");
  EXPECT_EQ(store.state.row<AclPolicies>("a"), nullptr);
}

TEST(Tokens, AreFoundByTheSecretTheyHaveNow) {
  Store store;
  store.ok(PutRows{{row(token("one", "old"))}, at(1)});
  store.ok(PutRows{{row(token("one", "new"))}, at(2)});
  EXPECT_EQ(store.state.token_by_secret("old"), nullptr);
  ASSERT_NE(store.state.token_by_secret("new"), nullptr);
  store.ok(DeleteRows{{row(token("one", ""))}, at(3)});
  EXPECT_EQ(store.state.token_by_secret("new"), nullptr);
}

TEST(Tokens, TheFirstIsMadeOnceUnlessItsIndexIsNamed) {
  Store store;
  store.ok(BootstrapAcl{token("one", "s1"), 0, at(1)});
  const std::uint64_t made = store.state.table_index(Table::acl_bootstrap);
  EXPECT_EQ(store.refused(BootstrapAcl{token("two", "s2"), 0, at(2)}),
            "ACL bootstrap already done (reset index: " + std::to_string(made) + ")");
  store.ok(BootstrapAcl{token("two", "s2"), made, at(3)});
  EXPECT_NE(store.state.token_by_secret("s1"), nullptr);
  EXPECT_NE(store.state.token_by_secret("s2"), nullptr);
}

TEST(Namespaces, TheDefaultOneIsThereFromTheStart) {
  Store store;
  ASSERT_NE(store.state.find_namespace("default"), nullptr);
  EXPECT_EQ(store.state.find_namespace("default")->description, "Default shared namespace");
  EXPECT_EQ(store.state.find_namespace("other"), nullptr);
  EXPECT_EQ(store.state.namespaces().size(), 1U);
}

model::Variable variable(std::string data, std::uint64_t index = 0, std::string lock = "") {
  model::Variable out;
  out.namespace_ = "default";
  out.path = "app/db";
  out.data = {std::move(data)};
  out.modify_index = index;
  out.lock.id = std::move(lock);
  return out;
}

TEST(Variables, AreWrittenByWhoeverKnowsTheirIndex) {
  using enum model::VariableChange;
  Store store;
  const std::string key = pair_key("default", "app/db");
  store.ok(ChangeVariable{cas, variable("one"), at(1)});
  const std::uint64_t index = store.state.row<Variables>(key)->modify_index;
  EXPECT_EQ(store.refused(ChangeVariable{cas, variable("two"), at(2)}),
            "cas error: requested index 0; found index " + std::to_string(index));
  store.ok(ChangeVariable{cas, variable("two", index), at(2)});
  EXPECT_EQ(store.state.row<Variables>(key)->data.data, "two");
  EXPECT_EQ(store.state.row<Variables>(key)->create_index, index);
  store.ok(ChangeVariable{remove, variable(""), at(3)});
  EXPECT_EQ(store.state.row<Variables>(key), nullptr);
}

TEST(Variables, AreWrittenByTheHolderOfTheirLockAlone) {
  using enum model::VariableChange;
  Store store;
  const std::string key = pair_key("default", "app/db");
  store.ok(ChangeVariable{set, variable("one"), at(1)});
  store.ok(ChangeVariable{acquire_lock, variable("", 0, "mine"), at(2)});
  EXPECT_EQ(store.state.row<Variables>(key)->data.data, "one");
  EXPECT_EQ(store.refused(ChangeVariable{set, variable("two"), at(3)}), "variable is locked by another holder");
  EXPECT_EQ(store.refused(ChangeVariable{acquire_lock, variable("", 0, "other"), at(3)}),
            "variable is locked by another holder");
  store.ok(ChangeVariable{set, variable("two", 0, "mine"), at(4)});
  store.ok(ChangeVariable{release_lock, variable("", 0, "mine"), at(5)});
  EXPECT_EQ(store.state.row<Variables>(key)->lock.id, "");
  store.ok(ChangeVariable{set, variable("three"), at(6)});
}

}  // namespace
}  // namespace core::state
