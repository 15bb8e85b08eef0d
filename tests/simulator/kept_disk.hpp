// A server's disk in write-ahead log format, as input for the checkers.
#pragma once

#include "core/storage/frame.hpp"
#include "io-sim/disk.hpp"
#include "made_up_server.hpp"
#include "simulator/rules/raft/durable_log.hpp"

namespace simulator::checkers {

/// Replaces the log with one segment that has the given term and vote, and entries with the given terms.
inline void write_log(io_sim::Disk& disk, const core::raft::HardState& state,
                      const std::vector<core::raft::Term>& terms) {
  namespace storage = core::storage;
  const std::string folder = "server/raft/wal";
  const std::string file = folder + "/00000000000000000001.wal";
  storage::FrameBuilder frame;
  frame.hard_state(state);
  for (std::size_t i = 0; i < terms.size(); ++i)
    frame.entry({.term = terms[i], .index = {i + 1}, .kind = core::raft::EntryKind::noop, .payload = {}});
  const std::string header = encode(storage::SegmentHeader{.number = 1, .first_index = 1, .first_frame = 1});
  disk.wipe();
  disk.carry_out({core::world::WriteAt{file, 0, header},
                  core::world::WriteAt{file, header.size(), std::move(frame).frame(1, header.size(), 1)},
                  core::world::Sync{file}, core::world::SyncDirectory{folder}});
}

/// The servers' disks, and the checkers' view of each.
struct KeptDisks {
  explicit KeptDisks(std::size_t servers) : disks(servers) {
    for (io_sim::Disk& disk : disks) logs.push_back(std::make_unique<DurableLog>(disk));
  }
  /// Writes the server's complete Raft state to its disk.
  void write(std::size_t number, const core::raft::Raft& raft) {
    std::vector<core::raft::Term> terms;
    for (core::raft::Index at = raft.log().first_index(); at <= raft.last_index(); ++at)
      terms.push_back(raft.log().at(at).term);
    write_log(disks[number], {raft.term(), raft.vote()}, terms);
  }

  std::vector<io_sim::Disk> disks;
  DurableLogs logs;
};

}  // namespace simulator::checkers
