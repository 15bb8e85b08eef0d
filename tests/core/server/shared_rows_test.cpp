// Tests the replication of shared objects between regions.
#include "core/server/leader/shared_rows.hpp"

#include <map>
#include <string>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/server/consensus/entries.hpp"

namespace core::server {
namespace {

constexpr WallTime now{1'700'000'000'000'000'000};

template <class Record, class Value>
state::Command put(Value value) {
  return state::PutRows{{{Record{std::make_shared<const Value>(std::move(value))}}}, now};
}
void commit(state::State& state, const state::Command& command) {
  const state::Applied applied = state.apply(state.log_index() + 1, command);
  ASSERT_EQ(applied.error, "");
}
state::Command token(const std::string& id, bool global, const std::string& name = "") {
  model::AclToken out;
  out.accessor_id = id;
  out.secret_id = "secret of " + id;
  out.name = name;
  out.global = global;
  return put<state::AclTokenRecord>(std::move(out));
}
state::Command policy(const std::string& name, const std::string& rules) {
  return put<state::AclPolicyRecord>(model::AclPolicy{.name = name, .description = {}, .rules = rules, .job_acl = {}});
}
state::Command space(const std::string& name) {
  model::Namespace out;
  out.name = name;
  return put<state::NamespaceRecord>(std::move(out));
}
state::Command pool(const std::string& name, const std::string& description) {
  model::NodePool out;
  out.name = name;
  out.description = description;
  return state::PutNodePool{std::move(out), now};
}

/// Runs one round of replication. Returns false if nothing changed.
bool copy(const state::State& from, state::State& to, std::optional<SharedIndexes>& seen) {
  const auto told = read_shared(write_shared(from, seen), known_level(0));
  EXPECT_TRUE(told) << told.error();
  const SharedChanges changes = changes_to(to, *told, seen, now);
  for (const state::Command& command : changes.commands) commit(to, command);
  seen = told->indexes;
  return !changes.commands.empty();
}

TEST(SharedRows, TokensOfOneRegionStayThere) {
  state::State authority, other;
  commit(authority, token("everywhere", true));
  commit(authority, token("only there", false));
  commit(other, token("only here", false));
  commit(other, token("of an earlier life", true));
  std::optional<SharedIndexes> seen;
  EXPECT_TRUE(copy(authority, other, seen));
  EXPECT_NE(other.token_by_secret("secret of everywhere"), nullptr);
  EXPECT_EQ(other.token_by_secret("secret of only there"), nullptr);
  EXPECT_NE(other.token_by_secret("secret of only here"), nullptr);
  EXPECT_EQ(other.token_by_secret("secret of of an earlier life"), nullptr);
  EXPECT_FALSE(copy(authority, other, seen));
  seen.reset();
  EXPECT_FALSE(copy(authority, other, seen)) << "all of it is there already";
}

TEST(SharedRows, ANamespaceStaysWhileItHasJobs) {
  state::State authority, other;
  commit(other, space("busy"));
  commit(other, space("empty"));
  model::Job job;
  job.id = "web";
  job.namespace_ = "busy";
  commit(other, state::RegisterJob{.job = job, .time = now});
  const auto told = read_shared(write_shared(authority, {}), known_level(0));
  ASSERT_TRUE(told);
  const SharedChanges changes = changes_to(other, *told, {}, now);
  EXPECT_EQ(changes.in_use, std::vector<std::string>{"busy"});
  for (const state::Command& command : changes.commands) commit(other, command);
  EXPECT_EQ(other.row<state::Namespaces>("empty"), nullptr);
  EXPECT_NE(other.row<state::Namespaces>("busy"), nullptr);
}

TEST(SharedRows, ManyRowsAreSeveralCommands) {
  state::State authority, other;
  for (int i = 0; i < 40; ++i) commit(authority, policy("p" + std::to_string(i), std::string(20'000, 'x')));
  const auto told = read_shared(write_shared(authority, {}), known_level(0));
  ASSERT_TRUE(told);
  const SharedChanges changes = changes_to(other, *told, {}, now);
  EXPECT_EQ(changes.rows, 40U);
  EXPECT_GE(changes.commands.size(), 3U);
}

TEST(SharedRows, WhatIsNoAnswerIsRefused) {
  const std::string whole = write_shared(state::State{}, {});
  EXPECT_TRUE(read_shared(whole, known_level(0)));
  EXPECT_FALSE(read_shared("", known_level(0)));
  for (std::size_t size = 1; size < whole.size(); ++size)
    EXPECT_FALSE(read_shared(whole.substr(0, size), known_level(0)));
  EXPECT_FALSE(shared_indexes_in(""));
  EXPECT_FALSE(shared_indexes_in("1,2,3"));
  EXPECT_FALSE(shared_indexes_in("1,2,3,4,5,6,7,8"));
  const SharedIndexes some{1, 0, 3, 4, 5, 6, UINT64_MAX};
  EXPECT_EQ(shared_indexes_in(text_of(some)), some);
}

// One round makes both regions equal after any changes, even if the region used to replicate from another authority.
RC_GTEST_PROP(SharedRows, AreTheSameAfterEachRound, ()) {
  state::State authority, other;
  std::optional<SharedIndexes> seen;
  const auto change = [](state::State& state) {
    const std::string name(1, static_cast<char>('a' + *rc::gen::inRange(0, 4)));
    const std::string text = std::to_string(*rc::gen::inRange(0, 3));
    switch (*rc::gen::inRange(0, 6)) {
      case 0:
        return commit(state, policy(name, text));
      case 1:
        return commit(state, token(name, true, text));
      case 2:
        return commit(state, space(name));
      case 3:
        return commit(state, pool(name, text));
      case 4: {
        model::AclPolicy gone;
        gone.name = name;
        return commit(
            state, state::DeleteRows{{{state::AclPolicyRecord{std::make_shared<const model::AclPolicy>(gone)}}}, now});
      }
      default: {
        model::AclToken gone;
        gone.accessor_id = name;
        return commit(state,
                      state::DeleteRows{{{state::AclTokenRecord{std::make_shared<const model::AclToken>(gone)}}}, now});
      }
    }
  };
  for (int i = *rc::gen::inRange(0, 6); i > 0; --i) change(other);
  for (int round = 0; round < 4; ++round) {
    for (int i = *rc::gen::inRange(0, 5); i > 0; --i) change(authority);
    copy(authority, other, seen);
    for (const char* name : {"a", "b", "c", "d"}) {
      const auto theirs = authority.row<state::AclPolicies>(name), ours = other.row<state::AclPolicies>(name);
      RC_ASSERT((theirs == nullptr) == (ours == nullptr));
      RC_ASSERT((theirs == nullptr || theirs->rules == ours->rules));
      const auto token_there = authority.row<state::AclTokens>(name), token_here = other.row<state::AclTokens>(name);
      RC_ASSERT((token_there == nullptr) == (token_here == nullptr));
      RC_ASSERT((token_there == nullptr || token_there->name == token_here->name));
      RC_ASSERT((authority.row<state::Namespaces>(name) == nullptr) == (other.row<state::Namespaces>(name) == nullptr));
      const auto pool_there = authority.row<state::NodePools>(name), pool_here = other.row<state::NodePools>(name);
      RC_ASSERT((pool_there == nullptr) == (pool_here == nullptr));
      RC_ASSERT((pool_there == nullptr || pool_there->description == pool_here->description));
    }
  }
}

}  // namespace
}  // namespace core::server
