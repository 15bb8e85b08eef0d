// Tests log entry compatibility between servers of different releases.
#include <gtest/gtest.h>

#include "core/describe/compare.hpp"
#include "core/jobspec/jobspec.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/storage/snapshots.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace tests {
namespace {

using namespace core;
using namespace core::server;

state::LogEntry old_command() { return {state::DeleteEvals{{"a"}, {}}}; }
state::LogEntry newer_entry() {
  return {state::RestoreSnapshot{.restore_id = "r", .entries = {{state::SnapshotLevel{2, "1.7.0"}}}}};
}

raft::Entry entry_of(const EncodedCommand& encoded) { return {{1}, {1}, encoded.kind, encoded.payload}; }

TEST(Entries, WhatUsesNothingNewIsWrittenAsTheFirstReleaseWroteIt) {
  const auto encoded = encode_command(old_command(), known_level(0), Wish::of_a_user, "1.7.0");
  ASSERT_TRUE(encoded);
  EXPECT_EQ(encoded->kind, raft::EntryKind::command);
  EXPECT_EQ(*encoded->payload, wire::protobuf::encode(old_command()));
  EXPECT_EQ(level_of(entry_of(*encoded)), 1U);
  EXPECT_TRUE(decode_command(entry_of(*encoded), 1));
}

TEST(Entries, WhatIsNewSaysWhatItsReadersMustKnowBeforeAnythingElse) {
  const auto encoded = encode_command(newer_entry(), 2, Wish::of_a_user, "1.7.0");
  ASSERT_TRUE(encoded);
  const raft::Entry entry = entry_of(*encoded);
  EXPECT_EQ(entry.kind, raft::EntryKind::newer_command) << "which the first release refuses";
  EXPECT_EQ(level_of(entry), 2U);
  const auto read = decode_command(entry, 2);
  ASSERT_TRUE(read);
  EXPECT_TRUE(describe::equal(*read->command, newer_entry().command));
  EXPECT_EQ(read->level, (state::SnapshotLevel{2, "1.7.0"}));
  const auto refused = decode_command(entry, 1);
  ASSERT_FALSE(refused);
  EXPECT_TRUE(refused.error().newer);
  EXPECT_EQ(refused.error().error,
            "it requires feature level 2 (version 1.7.0), but this server supports level 1: start that version or a "
            "newer one with the same data directory to continue");
}

TEST(Entries, WhatCannotBeLeftOutIsRefusedWhileAServerIsOlder) {
  for (const Wish wish : {Wish::of_a_user, Wish::of_a_server}) {
    const auto refused = encode_command(newer_entry(), 1, wish, "1.7.0");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error(), "entries[0].snapshot_level");
  }
}

state::RegisterJob registration(std::string_view text) {
  auto job = jobspec::parse_job(text, "job.nomad");
  EXPECT_TRUE(job) << text;
  jobspec::canonicalize(*job);
  model::Evaluation eval;
  eval.id = "e";
  return {*job, {}, eval, WallTime{1}};
}

TEST(Entries, AFieldThatAJobUsesIsNeverDroppedForAnOlderServer) {
  state::RegisterJob command = registration(jobspec::example_job(true));
  command.job.task_groups[0].prevent_reschedule_on_lost = true;
  const auto refused = encode_command({command}, 1, Wish::of_a_user, "1.7.0");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error(), "job.task_groups[0].prevent_reschedule_on_lost");
  const auto taken = encode_command({command}, 2, Wish::of_a_user, "1.7.0");
  ASSERT_TRUE(taken);
  const auto read = decode_command(entry_of(*taken));
  ASSERT_TRUE(read);
  EXPECT_TRUE(core::base::get<state::RegisterJob>(*read->command).job.task_groups[0].prevent_reschedule_on_lost);
}

// A job without new fields must be readable by older servers. Otherwise no job could be registered during an upgrade.
TEST(Entries, AJobThatUsesNothingNewIsTakenByOlderServers) {
  const auto encoded = encode_command({registration(jobspec::example_job(true))}, 1, Wish::of_a_user, "1.7.0");
  ASSERT_TRUE(encoded) << encoded.error() << ": what canonicalizing puts into a new field must be what it is born with";
  EXPECT_TRUE(encoded->left_out.empty());
  EXPECT_EQ(encoded->kind, raft::EntryKind::command);
}

TEST(Entries, WhatAgentsNoteDownGoesWithoutWhatOlderServersDoNotKnow) {
  state::RegisterNode command;
  command.node.id = "n";
  model::NetworkResource& network = command.node.node_resources.networks.emplace_back();
  network.device = "eth0";
  network.cni = model::CniConfig{{{"key", "value"}}};
  for (const Wish wish : {Wish::of_a_user, Wish::of_a_server}) {
    const auto encoded = encode_command({command}, 1, wish, "1.7.0");
    ASSERT_TRUE(encoded);
    EXPECT_EQ(encoded->left_out, std::vector<std::string>{"node.node_resources.networks[0].cni"});
    const auto read = decode_command(entry_of(*encoded), 1);
    ASSERT_TRUE(read);
    const auto& networks = core::base::get<state::RegisterNode>(*read->command).node.node_resources.networks;
    ASSERT_EQ(networks.size(), 1U);
    EXPECT_EQ(networks[0].device, "eth0");
    EXPECT_FALSE(networks[0].cni);
  }
}

// The scaling event is omitted while any server runs an older release. Otherwise jobs could not be scaled during an
// upgrade, and scaling would prevent a downgrade.
TEST(Entries, AJobIsScaledWithOlderServersWithoutTheNoteOfIt) {
  state::RegisterJob command = registration(jobspec::example_job(true));
  command.scaling = model::ScalingEvent{.task_group = "cache", .count = 3, .message = "busy"};
  const auto encoded = encode_command({command}, 1, Wish::of_a_user, "1.7.0");
  ASSERT_TRUE(encoded) << encoded.error();
  EXPECT_EQ(encoded->left_out, std::vector<std::string>{"scaling"});
  EXPECT_EQ(encoded->kind, raft::EntryKind::command);
}

class SnapshotOfALevel : public testing::Test {
 protected:
  static raft::SnapshotRef built(std::uint32_t level) {
    state::State state;
    state.apply(1, state::SetClusterMetadata{"c", WallTime{1}});
    state.raise_level({level, "1.7.0"});
    BuildSnapshot build(state, {{1}, {1}, {1}, {{raft::Server{{"s"}, "10.0.0.1:4647"}}}}, 1 << 10);
    build.run();
    return build.take();
  }
  static std::uint32_t format(const raft::Snapshot& snapshot) {
    return static_cast<unsigned char>(storage::encode_header(snapshot)[8]);
  }
};

TEST_F(SnapshotOfALevel, IsAsTheFirstReleaseWritesItWhenNothingNewIsIn) {
  const auto snapshot = built(1);
  EXPECT_EQ(format(*snapshot), 1U);
  EXPECT_TRUE(open_snapshot(*snapshot, 1));
  EXPECT_EQ(level_of(*snapshot), state::SnapshotLevel{});
}

TEST_F(SnapshotOfALevel, IsRefusedByWhoDoesNotKnowItWithTheVersionThatDoes) {
  const auto snapshot = built(2);
  EXPECT_EQ(format(*snapshot), 2U) << "which the first release refuses";
  const auto refused = open_snapshot(*snapshot, 1);
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().find("level 2 (version 1.7.0)"), std::string::npos) << refused.error();
  const auto opened = open_snapshot(*snapshot, 2);
  ASSERT_TRUE(opened);
  EXPECT_EQ(opened->level(), (state::SnapshotLevel{2, "1.7.0"}));
  EXPECT_EQ(opened->cluster_id(), "c");
  // The feature level of a snapshot received from another server must be read from the snapshot's contents.
  auto sent = std::make_shared<raft::Snapshot>(*snapshot);
  sent->level = 1;
  OpenSnapshot work(sent, 2);
  work.run();
  EXPECT_EQ(format(*work.snapshot()), 2U);
  OpenSnapshot older(sent, 1);
  older.run();
  EXPECT_TRUE(older.is_newer());
}

TEST_F(SnapshotOfALevel, IsTheSameInAnArchive) {
  const auto archive = pack_archive(*built(2), WallTime{1});
  ASSERT_TRUE(archive);
  const auto bytes = std::make_shared<const std::string>(*archive);
  OpenArchive older(bytes, "r", 1 << 10, WallTime{1}, 1);
  older.run();
  const auto refused = older.take();
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().find("level 2 (version 1.7.0)"), std::string::npos) << refused.error();
  OpenArchive today(bytes, "r", 1 << 10, WallTime{1});
  today.run();
  EXPECT_TRUE(today.take());
}

}  // namespace
TEST(Entries, ChecksInLogOrderAreLeftOutWhileOlderServersAreThere) {
  state::RegisterJob dispatch;
  dispatch.once_per_token = true;
  state::DeleteEvals garbage;
  garbage.chosen_at_index = 7;
  for (const state::LogEntry& entry : {state::LogEntry{dispatch}, state::LogEntry{garbage}}) {
    const auto encoded = encode_command(entry, 2, Wish::of_a_user, "1.7.0");
    ASSERT_TRUE(encoded);
    EXPECT_EQ(encoded->left_out.size(), 1U);
    EXPECT_EQ(level_of(entry_of(*encode_command(entry, 3, Wish::of_a_user, "1.7.0"))), 3U);
  }
}

}  // namespace tests
