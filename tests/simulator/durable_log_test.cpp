// The checkers' view of a server's disk must match what recovery would read after a power loss.
#include <gtest/gtest.h>

#include "core/storage/wal.hpp"
#include "simulator/rules/raft/durable_log.hpp"

namespace simulator::checkers {
namespace {

namespace raft = core::raft;
namespace storage = core::storage;
namespace world = core::world;

const std::string wal_folder = "server/raft/wal";

// Generates valid Raft writes: term increases, votes, new entries and log truncations.
class EffectWriter {
 public:
  explicit EffectWriter(io_sim::Stream& chance) : chance_(chance) {}
  void begin(const raft::Restored& found) {
    state_ = found.hard_state;
    last_ = found.entries.size();
    sequence_ = {};
  }
  raft::Persist draw() {
    raft::Persist out{.sequence = ++sequence_};
    if (state_.term == raft::Term{} || chance_.chance(0.3)) {
      ++state_.term.value;
      state_.vote = chance_.chance(0.5) ? std::optional<std::string>("somebody") : std::nullopt;
      out.hard_state = state_;
      if (last_ > 1 && chance_.chance(0.3)) {
        last_ -= chance_.below(last_);
        out.truncate_from = raft::Index{last_ + 1};
      }
    }
    for (std::uint64_t more = chance_.below(4); more > 0; --more)
      out.entries.push_back({.term = state_.term,
                             .index = {++last_},
                             .kind = raft::EntryKind::command,
                             .payload = std::make_shared<const std::string>(chance_.below(600), 'x')});
    return out;
  }

 private:
  io_sim::Stream& chance_;
  raft::HardState state_;
  std::uint64_t last_ = 0;
  raft::PersistSequence sequence_;
};

// Returns the log that recovery would read if all unsynced data on the disk were lost.
storage::Wal::Recovered after_a_power_loss(const io_sim::Disk& disk) {
  io_sim::Disk copy = disk;
  copy.watch(nullptr);
  io_sim::Choices nothing_kept(io_sim::Script{});
  io_sim::Stream fate = nothing_kept.stream("power");
  copy.lose_power(fate);
  auto read = storage::Wal({.directory = wal_folder}).recover({{}, copy.read(wal_folder), ""});
  EXPECT_TRUE(read) << read.error().text(wal_folder);
  return read ? std::move(*read) : storage::Wal::Recovered{};
}

void expect_the_same(const DurableLog& known, const raft::Restored& read) {
  EXPECT_EQ(known.hard_state(), read.hard_state);
  ASSERT_EQ(known.last_index().value, read.entries.size());
  for (const raft::Entry& entry : read.entries) ASSERT_EQ(known.term_at(entry.index), entry.term);
}

TEST(DurableLog, KnowsAtEachMomentWhatARecoveryWouldRead) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    io_sim::Choices choices(seed);
    io_sim::Stream chance = choices.stream("test");
    io_sim::Disk disk;
    disk.carry_out({world::MakeDirectory{"server"}, world::SyncDirectory{""}});
    const DurableLog known(disk);
    EffectWriter writer(chance);
    std::uint64_t token = 0;
    for (int life = 0; life < 6; ++life) {
      storage::Wal wal({.directory = wal_folder, .segment_bytes = 4096});
      auto found = wal.recover({{}, disk.read(wal_folder), ""});
      ASSERT_TRUE(found) << found.error().text(wal_folder);
      // Sync all files, as a server does at startup.
      for (const auto& [path, size] : disk.sizes()) disk.carry_out({world::Sync{path}});
      disk.carry_out({world::SyncDirectory{wal_folder}});
      writer.begin(found->state);
      expect_the_same(known, found->state);
      for (std::uint64_t batches = chance.below(20); batches > 0; --batches) {
        wal.persist(writer.draw());
        const world::DiskBatch batch = wal.take_batch({++token});
        for (const world::DiskOp& op : batch.ops) {
          disk.carry_out({op});
          expect_the_same(known, after_a_power_loss(disk).state);
          if (HasFatalFailure()) return;
        }
        wal.on({batch.token, ""});
      }
      // The process is killed in the middle of a batch.
      wal.persist(writer.draw());
      const world::DiskBatch last = wal.take_batch({++token});
      const std::size_t done = chance.below(last.ops.size() + 1);
      for (std::size_t i = 0; i < done; ++i) disk.carry_out({last.ops[i]});
    }
  }
}

TEST(DurableLog, AFileWhoseNameIsNotOnThePlatterIsNotThere) {
  io_sim::Disk disk;
  const DurableLog known(disk);
  storage::Wal wal({.directory = wal_folder});
  ASSERT_TRUE(wal.recover({}));
  wal.persist({.sequence = {1}, .hard_state = raft::HardState{{3}, {}}, .entries = {{{3}, {1}, {}, {}}}});
  for (const world::DiskOp& op : wal.take_batch({1}).ops)
    if (!std::holds_alternative<world::SyncDirectory>(op)) disk.carry_out({op});
  EXPECT_EQ(known.last_index().value, 0U);
  disk.carry_out({world::SyncDirectory{wal_folder}});
  EXPECT_EQ(known.last_index().value, 0U) << "nor are the names of the folders";
  for (const char* above : {"server/raft", "server", ""}) disk.carry_out({world::SyncDirectory{above}});
  EXPECT_EQ(known.last_index().value, 1U);
}

// A lost disk's entries still count as durable until the server writes a new log, because the server may have
// acknowledged them just before the loss.
TEST(DurableLog, ADiskThatWasTakenAwayCountsUntilAnotherLogBegins) {
  io_sim::Disk disk;
  const DurableLog known(disk);
  const auto write = [&](std::uint64_t term) {
    storage::Wal wal({.directory = wal_folder});
    ASSERT_TRUE(wal.recover({{}, disk.read(wal_folder), ""}));
    wal.persist({.sequence = {1}, .hard_state = raft::HardState{{term}, {}}, .entries = {{{term}, {1}, {}, {}}}});
    disk.carry_out(wal.take_batch({1}).ops);
    disk.carry_out({world::SyncDirectory{""}});
  };
  write(3);
  EXPECT_TRUE(known.holds({1}, {3}));
  disk.wipe();
  EXPECT_EQ(known.last_index().value, 0U);
  EXPECT_TRUE(known.holds({1}, {3}));
  write(4);
  EXPECT_FALSE(known.holds({1}, {3}));
  EXPECT_TRUE(known.holds({1}, {4}));
}

}  // namespace
}  // namespace simulator::checkers
