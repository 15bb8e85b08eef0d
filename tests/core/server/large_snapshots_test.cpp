// Large snapshots are built, verified and written in parts. They and large log entries are compressed.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/rng.hpp"
#include "core/describe/compare.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/archive/archive_writer.hpp"
#include "core/server/archive/restore_commands.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/snapshotting.hpp"
#include "core/server/start/snapshot_loader.hpp"
#include "core/storage/snapshots.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server::large_snapshots {
namespace {

constexpr std::size_t chunk_bytes = 32 << 10;

raft::SnapshotMeta meta() { return {{10}, {1}, {1}, {{{"id", "127.0.0.1:4647", {}}}}}; }

state::ApplyPlanResult plan_of(std::size_t allocs) {
  Rng rng(1);
  state::ApplyPlanResult plan;
  plan.job = std::make_shared<const model::Job>(model::Job{.namespace_ = "default", .id = "web"});
  for (std::size_t i = 0; i < allocs; ++i) {
    model::Allocation& alloc = plan.placements.emplace_back();
    alloc.id = rng.uuid();
    alloc.node_id = rng.uuid();
    alloc.desired_description = std::string(500, 'd');
    if (i % 11 != 0) alloc.allocated_resources.tasks["t"].memory.memory_mb = i % 7 == 0 ? 20 : 10;
  }
  return plan;
}

state::State state_of(std::size_t allocs, std::uint32_t level) {
  state::State state;
  state.raise_level({level, "test"});
  EXPECT_EQ(state.apply(1, plan_of(allocs)).error, "");
  return state;
}

/// Plays the disk and the workers.
struct Shell {
  Shell() { EXPECT_TRUE(snapshots.recover(Instant{}, world::DirectoryRead{})); }

  void compute(const world::Compute& work) {
    work.work->run();
    ++parts;
    snapshots.computed(Instant{}, {work.token}, said);
  }
  void write(const std::string& error = "") {
    const world::DiskBatch batch = snapshots.take_batch({++token});
    for (const world::DiskOp& op : batch.ops) {
      if (const auto* one = base::get_if<world::WriteAt>(&op)) {
        files[one->path].replace(one->offset, one->bytes.size(), one->bytes);
        written += one->bytes.size();
      }
      if (const auto* one = base::get_if<world::Rename>(&op)) files[one->to] = files.extract(one->from).mapped();
      if (const auto* one = base::get_if<world::Remove>(&op)) files.erase(one->path);
    }
    snapshots.disk_done(Instant{}, {batch.token, error}, said);
  }
  void begin(const state::State& state) {
    snapshots.applied(meta().index, 1);
    compute(snapshots.build(Instant{}, state, meta(), {++token}));
  }
  void finish() {
    while (snapshots.wants_batch() || snapshots.wants_next_part())
      snapshots.wants_batch() ? write() : compute(snapshots.next_part({++token}));
  }

  Snapshotting snapshots{{.directory = "snapshots", .interval = 1h, .chunk_bytes = chunk_bytes}, Rng(1)};
  std::map<std::string, std::string> files;
  std::vector<Snapshotting::Output> said;
  std::uint64_t token = 0;
  std::size_t parts = 0;
  std::size_t written = 0;
};

TEST(LargeSnapshots, APartIsWrittenBeforeTheNextIsBuilt) {
  const state::State state = state_of(3000, 1);
  Shell shell;
  shell.begin(state);
  EXPECT_FALSE(shell.snapshots.wants_next_part());
  while (shell.snapshots.wants_batch()) shell.write();
  EXPECT_LE(shell.written, 9 * chunk_bytes);
  EXPECT_TRUE(shell.said.empty());
  shell.finish();

  EXPECT_GE(shell.parts, 6U);
  ASSERT_EQ(shell.said.size(), 1U);
  EXPECT_TRUE(base::holds_alternative<Snapshotting::Taken>(shell.said[0]));
  const raft::SnapshotRef whole = snapshot_of(state, meta(), chunk_bytes);
  std::string expected = storage::encode_header(*whole);
  for (const raft::Payload& chunk : whole->chunks) expected += *chunk;
  ASSERT_EQ(shell.files.size(), 1U);
  EXPECT_TRUE(shell.files.begin()->second == expected) << "older releases read this format";
}

TEST(LargeSnapshots, AtLevelFourTheyAreCompressedAndOlderServersAreToldTheLevel) {
  const state::State state = state_of(10'000, 4);
  Shell shell;
  shell.begin(state);
  shell.finish();
  const std::string& file = shell.files.begin()->second;
  EXPECT_LT(file.size(), snapshot_of(state, meta(), chunk_bytes)->bytes() / 5);
  const raft::Snapshot read = storage::decode_snapshot(file).value();
  EXPECT_EQ(open_snapshot(read).value().hash(), state.hash());
  EXPECT_TRUE(open_snapshot(read, 3).error().starts_with("it requires feature level 4"));
}

TEST(LargeSnapshots, AFailedWriteEndsTheBuildAndLeavesNoFile) {
  const state::State state = state_of(3000, 1);
  for (const bool is_building : {false, true}) {
    Shell shell;
    shell.begin(state);
    shell.write();
    if (is_building) {
      const world::DiskBatch last = shell.snapshots.take_batch({++shell.token});
      ASSERT_TRUE(shell.snapshots.wants_next_part());
      const world::Compute next = shell.snapshots.next_part({++shell.token});
      shell.snapshots.disk_done(Instant{}, {last.token, "No space left on device"}, shell.said);
      shell.compute(next);
    } else {
      shell.write("No space left on device");
    }
    shell.finish();
    ASSERT_EQ(shell.said.size(), 1U);
    EXPECT_TRUE(base::holds_alternative<Snapshotting::Failed>(shell.said[0]));
    EXPECT_TRUE(shell.files.empty());
    shell.begin(state);
    shell.finish();
    EXPECT_EQ(shell.snapshots.stats().taken, 1U);
  }
}

TEST(LargeSnapshots, OneThatFailsItsVerificationNeverGetsItsName) {
  state::State state = state_of(3000, 1);
  ASSERT_EQ(state.apply(meta().index.value + 1, state::DeleteEvals{}).error, "");  // newer than the snapshot says
  Shell shell;
  shell.begin(state);
  shell.finish();
  ASSERT_EQ(shell.said.size(), 1U);
  EXPECT_TRUE(base::holds_alternative<Snapshotting::Failed>(shell.said[0]));
  EXPECT_GT(shell.written, 0U);
  EXPECT_TRUE(shell.files.empty());
}

raft::SnapshotRef verified_snapshot_of(const state::State& state) {
  raft::SnapshotMeta last = meta();
  last.index = {state.log_index()};
  BuildSnapshot build(state, last, chunk_bytes, {.compressed = true}, nullptr, unknown_origin);
  build.run();
  EXPECT_EQ(build.error(), "");
  return build.take();
}

std::optional<state::State> loaded_in_any_order(const raft::SnapshotRef& snapshot, Rng rng) {
  SnapshotLoader loader(snapshot, 4 << 10);
  std::vector<std::shared_ptr<world::Work>> running;
  for (;;) {
    while (auto work = loader.next()) running.push_back(std::move(work));
    if (running.empty()) break;
    std::swap(running[rng.next() % running.size()], running.back());
    running.back()->run();
    loader.finished(*running.back());
    running.pop_back();
  }
  EXPECT_TRUE(loader.is_done());
  return loader.take();
}

TEST(LargeSnapshots, TheyLoadOnThreadsThatFinishInAnyOrder) {
  for (const std::uint32_t level : {1U, 4U}) {
    const state::State state = state_of(5000, level);
    const raft::SnapshotRef snapshot = verified_snapshot_of(state);
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const state::State loaded = loaded_in_any_order(snapshot, Rng(seed)).value_or(state::State());
      EXPECT_EQ(loaded.hash(), state.hash());
      EXPECT_EQ(loaded.recomputed_hash(), state.hash());
    }
    auto damaged = std::make_shared<raft::Snapshot>(*snapshot);
    damaged->chunks.pop_back();
    EXPECT_FALSE(loaded_in_any_order(damaged, Rng(1)));
    *damaged = *snapshot;
    damaged->chunks[2] = damaged->chunks[1];
    EXPECT_FALSE(loaded_in_any_order(damaged, Rng(1)));
  }
}

OpenArchive::Commands commands_for(const state::State& saved, std::optional<std::uint64_t> current_index) {
  const std::string archive = in_one_piece(save_archive(saved, meta(), {})).value();
  RestoreCommands source(archive, {"r", chunk_bytes, {}, 0, current_index});
  OpenArchive::Commands all;
  while (!source.is_done()) {
    source.run();
    const OpenArchive::Commands some = source.take().value();
    EXPECT_FALSE(all.empty() && source.is_done()) << "they are decoded one chunk at a time";
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

TEST(LargeSnapshots, AStagedRestoreGivesTheSameStateAndSurvivesARestart) {
  const state::State saved = state_of(3000, 5);
  state::State staged = state_of(10, 5);
  state::State at_once = staged;
  std::optional<state::State> restarted;
  const auto commands = commands_for(saved, staged.index());
  for (const auto& command : commands) {
    if (command == commands[commands.size() / 2]) {
      EXPECT_EQ(staged.hash(), staged.recomputed_hash());
      restarted = open_snapshot(*verified_snapshot_of(staged)).value();
    }
    ASSERT_EQ(staged.apply(staged.log_index() + 1, *command).error, "");
    if (restarted) restarted->apply(staged.log_index(), *command);
  }
  EXPECT_EQ(restarted.value_or(state::State()).hash(), staged.hash());
  ASSERT_GT(staged.index(), 1'000'000U);

  const auto plain = commands_for(saved, std::nullopt);
  std::uint64_t index = staged.index() - plain.size();
  for (const auto& command : plain) ASSERT_EQ(at_once.apply(++index, *command).error, "");
  EXPECT_EQ(staged.recomputed_hash(), at_once.hash());
}

TEST(LargeSnapshots, AStagedRestoreThatOtherWritesHaveOvertakenIsRefused) {
  state::State state;
  std::string error;
  for (const auto& command : commands_for(state_of(1000, 5), 0))
    error = state.apply(state.log_index() + 1'000'000, *command).error;
  EXPECT_EQ(error, "too many other writes were made during the restore");
}

TEST(LargeSnapshots, OneSavedDuringAnotherRestoreIsRestoredWithoutIt) {
  state::State saved = state_of(1000, 5);
  ASSERT_EQ(saved.apply(2, *commands_for(saved, 1).front()).error, "");
  state::State state;
  for (const auto& command : commands_for(saved, 0)) ASSERT_EQ(state.apply(state.log_index() + 1, *command).error, "");
  EXPECT_FALSE(state.restoring());
}

TEST(LargeSnapshots, OneIsTakenWhenManyWritesPause) {
  Shell shell;
  Instant now;
  for (std::uint64_t index = 1; index <= 8; ++index, now = now + 1s) {
    shell.snapshots.applied({index}, 100 << 10);
    shell.snapshots.decoded(now, 1 << 20);
    EXPECT_FALSE(shell.snapshots.wants_build(now));
  }
  EXPECT_EQ(shell.snapshots.deadline(), now + 4s);
  EXPECT_TRUE(shell.snapshots.wants_build(now + 4s));
}

std::string saved_archive(const state::State& state) {
  SaveArchive save(state, meta(), {});
  save.run();
  return save.take().value();
}

OpenArchive::Commands restore_commands(std::string archive) {
  OpenArchive open(std::make_shared<const std::string>(std::move(archive)), "restore", chunk_bytes, {});
  open.run();
  return open.take().value();
}

TEST(LargeArchives, TheStateIsCompressedOnlyAtLevelFour) {
  for (const std::uint32_t level : {3U, 4U}) {
    const state::State state = state_of(10'000, level);
    const std::uint64_t plain = snapshot_of(state, meta(), chunk_bytes)->bytes();
    const std::string archive = saved_archive(state);
    EXPECT_EQ(open_archive(archive).value().meta.size < plain / 5, level == 4) << "level " << level;

    state::State restored;
    for (const auto& command : restore_commands(archive))
      ASSERT_EQ(restored.apply(restored.log_index() + 1, *command).error, "");
    for (const model::Allocation& alloc : plan_of(10'000).placements)
      ASSERT_TRUE(describe::equal(restored.alloc(alloc.id)->allocated_resources, alloc.allocated_resources));
  }
}

TEST(LargeArchives, ARestoreCountsTheResourcesThatTheArchiveLeavesOut) {
  state::ApplyPlanResult plan = plan_of(1000);
  for (model::Allocation& alloc : plan.placements) {
    alloc.allocated_resources.tasks.clear();
    for (int task = 0; task < 100; ++task)
      alloc.allocated_resources.tasks["task-" + std::to_string(task)].memory.memory_mb = 10;
  }
  state::State state;
  state.raise_level({4, "test"});
  ASSERT_EQ(state.apply(1, plan).error, "");
  BuildSnapshot build(state, meta(), chunk_bytes, {.compressed = true}, nullptr, unknown_origin);
  build.run();

  std::size_t largest = 0;
  for (const auto& command : restore_commands(pack_archive(*build.take(), {}).value()))
    largest = std::max(largest, wire::protobuf::encode(state::LogEntry{*command}).size());
  EXPECT_GT(largest, chunk_bytes / 2);
  EXPECT_LT(largest, chunk_bytes + 1024);
}

TEST(LargeEntries, CompressionPreventsADowngradeOnlyForVeryLargePlans) {
  const auto level = [](std::size_t allocs, std::uint32_t known, std::uint32_t in_use) {
    const state::LogEntry command{plan_of(allocs)};
    const EncodedCommand encoded = encode_command(command, known, Wish::of_a_server, "test", in_use).value();
    const raft::Entry entry{{1}, {1}, encoded.kind, encoded.payload};
    EXPECT_TRUE(describe::equal(*decode_command(entry).value().command, command.command));
    EXPECT_EQ(encoded.payload->size() < encoded.plain_bytes / 5, level_of(entry) == 4);
    return level_of(entry);
  };
  EXPECT_EQ(level(100, 4, 3), 1U);
  EXPECT_EQ(level(100, 4, 4), 4U);
  EXPECT_EQ(level(1000, 4, 3), 4U);
  EXPECT_EQ(level(1000, 3, 3), 1U);
}

}  // namespace
}  // namespace core::server::large_snapshots
