// The state as a snapshot's chunks, and back: both take long on a big state, so both are work for a Compute effect,
// over values that never change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <memory>
#include <string>

#include "core/raft/snapshot.hpp"
#include "core/server/consensus/pure_results.hpp"
#include "core/state/state.hpp"
#include "core/world/process.hpp"

namespace core::server {

raft::SnapshotRef snapshot_of(const state::State& state, raft::SnapshotMeta meta, std::size_t chunk_bytes);

/// Builds the snapshot of a copy of the state, while the state itself moves on, and verifies it: it is read as at a
/// start, and must give the same hash. With `shared`, which only the simulator has, it runs on the caller's thread.
class BuildSnapshot final : public world::Work {
 public:
  struct Form {
    bool compressed = false;      // if the state's level allows it
    std::size_t part_chunks = 0;  // the chunks that one run() builds; 0: all
  };

  BuildSnapshot(state::State state, raft::SnapshotMeta meta, std::size_t chunk_bytes, PureResults* shared = nullptr,
                Origin origin = unknown_origin);
  BuildSnapshot(state::State state, raft::SnapshotMeta meta, std::size_t chunk_bytes, Form form, PureResults* shared,
                Origin origin);
  ~BuildSnapshot() override;
  /// Builds the next part. Run it again until is_done(). No part may be relied on before that.
  void run() override;
  bool is_done() const { return is_done_; }
  /// Returns the snapshot with only the chunks of the last run().
  raft::SnapshotRef take() { return std::move(built_); }
  /// Why the snapshot must not be used. Empty: it was verified.
  const std::string& error() const { return error_; }
  /// The size of the whole snapshot without compression, once it is done.
  std::uint64_t plain_bytes() const { return plain_bytes_; }

 private:
  class Building;
  raft::SnapshotRef build_for_all();
  void build(std::size_t chunks);

  std::unique_ptr<Building> building_;  // null once all chunks are built
  raft::Snapshot head_;                 // without chunks
  std::size_t chunk_bytes_;
  std::size_t part_chunks_;
  PureResults* shared_;
  Origin origin_;
  std::deque<raft::Payload> ready_;  // built, and not in a part yet
  raft::SnapshotRef built_;
  bool is_done_ = false;
  std::uint64_t plain_bytes_ = 0;
  std::string error_;
};

/// Its records one after the other, with their sizes; the visitor's words, unless they are empty, end it. The error
/// says which chunk or record cannot be.
std::expected<void, std::string> for_each_record(
    const raft::Snapshot& snapshot, const std::function<std::string(state::SnapshotEntry, std::size_t bytes)>& visit);

/// What a server must know to read it; empty: any does, or its beginning is damaged.
state::SnapshotLevel level_of(const raft::Snapshot& snapshot);

/// The state in a snapshot, for a server that knows `known` (0: as much as this program). The error says which chunk or
/// record cannot be, and the snapshot is to be thrown away; or that a newer release is needed.
std::expected<state::State, std::string> open_snapshot(const raft::Snapshot& snapshot, std::uint32_t known = 0);

struct VerifiedSnapshot {
  std::uint64_t index = 0;  // of its state
  std::uint64_t plain_bytes = 0;
};
/// Decodes every record as open_snapshot() does, but keeps none.
std::expected<VerifiedSnapshot, std::string> verify_snapshot(const raft::Snapshot& snapshot, std::uint32_t known = 0);

class OpenSnapshot final : public world::Work {
 public:
  explicit OpenSnapshot(raft::SnapshotRef snapshot, std::uint32_t known = 0)
      : snapshot_(std::move(snapshot)), known_(known) {}
  void run() override;
  /// It was refused because only newer releases read it.
  bool is_newer() const { return newer_; }
  const raft::SnapshotRef& snapshot() const { return snapshot_; }
  std::expected<state::State, std::string> take() { return std::move(opened_); }
  /// Its size without compression.
  std::uint64_t plain_bytes() const { return plain_bytes_; }

 private:
  raft::SnapshotRef snapshot_;
  std::uint32_t known_;
  bool newer_ = false;
  std::uint64_t plain_bytes_ = 0;
  std::expected<state::State, std::string> opened_;
};

}  // namespace core::server
