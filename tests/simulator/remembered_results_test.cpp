// Tests that simulated servers share a cached result only if each would have computed the same result. run_test.cpp
// checks that sharing does not change whole runs.
#include "simulator/worlds/cluster/remembered_results.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "core/server/consensus/snapshots.hpp"

namespace simulator {
namespace {

core::raft::Entry registration_of(const std::string& node_id, std::size_t bytes = 0) {
  core::state::RegisterNode command;
  command.node.id = node_id;
  command.node.name = std::string(bytes, 'n');
  auto encoded = core::server::encode_command({std::move(command)}, core::server::known_level(0),
                                              core::server::Wish::of_a_server, "");
  return {.kind = encoded->kind, .payload = encoded->payload};
}

struct Replica {
  core::state::State state;
  core::server::Origin origin = core::server::empty_origin;

  void apply(RememberedResults& results, std::uint64_t index, const core::raft::Entry& entry) {
    const auto decoded = results.decode(entry, 0);
    ASSERT_TRUE(decoded.has_value());
    EXPECT_EQ(results.apply(state, origin, index, decoded->command).error, "");
  }
};

TEST(RememberedResults, ServersWithTheSamePastShareTheirRows) {
  RememberedResults results(2);
  Replica one;
  Replica other;
  for (Replica* const replica : {&one, &other}) {
    replica->apply(results, 1, registration_of("a"));
    replica->apply(results, 2, registration_of("b"));
  }
  EXPECT_NE(one.state.node("b"), nullptr);
  EXPECT_EQ(one.state.node("b"), other.state.node("b"));
  const core::raft::Payload first = results.shared(registration_of("c").payload);
  EXPECT_EQ(results.shared(registration_of("c").payload), first);
}

TEST(RememberedResults, AServerWithAnotherPastKeepsItsOwnState) {
  RememberedResults results(4);
  Replica whole;
  whole.apply(results, 1, registration_of("a"));
  whole.apply(results, 2, registration_of("b"));

  Replica skipped;
  skipped.apply(results, 2, registration_of("b"));
  EXPECT_EQ(skipped.state.node("a"), nullptr);

  Replica late;
  late.apply(results, 3, registration_of("a"));
  EXPECT_EQ(late.state.node("a")->create_index, 3U);

  Replica restored{.origin = core::server::unknown_origin};
  restored.apply(results, 1, registration_of("a"));
  EXPECT_NE(restored.state.node("a"), whole.state.node("a"));
}

TEST(RememberedResults, ACommandThatWasChangedAfterDecodingIsApplied) {
  RememberedResults results(2);
  Replica one;
  one.apply(results, 1, registration_of("a"));
  Replica other;
  auto changed = std::make_shared<core::state::Command>(*results.decode(registration_of("a"), 0)->command);
  core::base::get<core::state::RegisterNode>(*changed).node.name = "changed";
  results.apply(other.state, other.origin, 1, changed);
  for (Replica* const replica : {&one, &other}) replica->apply(results, 2, registration_of("b"));
  EXPECT_EQ(other.state.node("a")->name, "changed");
}

TEST(RememberedResults, ServersShareASnapshotOnlyOfTheSamePastAndInTheSameChunks) {
  RememberedResults results(3);
  const auto snapshot_of = [&](const std::string& node_id, core::server::Origin origin, std::uint64_t index,
                               std::size_t chunk_bytes) {
    Replica replica{.origin = origin};
    replica.apply(results, 1, registration_of(node_id));
    core::server::BuildSnapshot build(replica.state, {{index}, {1}, {}, {}}, chunk_bytes, &results, replica.origin);
    build.run();
    EXPECT_EQ(build.error(), "");
    return build.take();
  };
  using core::server::empty_origin, core::server::unknown_origin;
  const core::raft::SnapshotRef first = snapshot_of("a", empty_origin, 1, 64);
  EXPECT_EQ(snapshot_of("a", empty_origin, 1, 64), first);
  EXPECT_NE(snapshot_of("b", empty_origin, 1, 64), first);
  EXPECT_NE(snapshot_of("a", empty_origin, 2, 64), first);
  EXPECT_NE(snapshot_of("a", empty_origin, 1, 32), first);
  const core::raft::SnapshotRef restored = snapshot_of("a", unknown_origin, 1, 64);
  EXPECT_NE(snapshot_of("b", unknown_origin, 1, 64), restored);
}

TEST(RememberedResults, WhatIsForgottenIsComputedAgain) {
  constexpr std::uint64_t entries = 8;
  constexpr std::size_t entry_bytes = 400 << 10;
  RememberedResults results(1);
  Replica first;
  Replica restarted;
  const auto apply_from = [&](Replica& replica, std::uint64_t from, std::uint64_t to) {
    for (std::uint64_t index = from; index <= to; ++index)
      replica.apply(results, index, registration_of(std::to_string(index), entry_bytes));
  };
  apply_from(first, 1, entries);
  apply_from(restarted, 1, 1);
  EXPECT_NE(restarted.state.node("1"), first.state.node("1"));
  apply_from(restarted, 2, entries);
  EXPECT_EQ(restarted.state.hash(), first.state.hash());
  EXPECT_EQ(restarted.state.node("1"), first.state.node("1")) << "it shares again once it has caught up";
}

}  // namespace
}  // namespace simulator
