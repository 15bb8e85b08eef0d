// When snapshots are made, and what is done with them: built from a copy of the state and verified by a Compute effect,
// written part by part between the log's batches, and only then told to Raft, which lets the log go. Those that the
// leader sends are opened the same way, written, and only then take the state's place.
//
// A large snapshot is built in parts, and each is written before the next is built, so it is never in memory whole.
// Only one that a follower has asked for is.
//
// One snapshot is built, one opened and one written at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/metric.hpp"
#include "core/base/rng.hpp"
#include "core/raft/snapshot.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/storage/snapshots.hpp"
#include "core/world/world.hpp"

namespace core::server {

class Snapshotting {
 public:
  /// What recover() would otherwise read and decode on the caller's thread.
  struct Loaded {
    storage::SnapshotStore store;
    std::expected<storage::SnapshotStore::Recovered, std::string> found{};
    std::optional<state::State> state{};
    std::uint64_t plain_bytes = 0;
    Duration took{};
  };
  static storage::SnapshotStore store_in(std::string directory, std::size_t chunk_bytes) {
    return storage::SnapshotStore({.directory = std::move(directory), .batch_bytes = chunks_in_a_batch * chunk_bytes});
  }

  struct Config {
    std::string directory;
    std::uint64_t threshold = 8192;       // entries applied since the last one
    Duration interval = 120s;             // between two, and up to twice that
    std::size_t chunk_bytes = 256 << 10;  // in one message; a batch to the disk has four
    // Past this much applied, and as much as the last snapshot has, the interval is not waited for.
    std::size_t max_bytes_between = 16 << 20;
    std::uint32_t level = 0;  // that this server knows; 0: as much as the program
    // Nor is it when writes pause for this long, after at least this much and a sixteenth of the last snapshot.
    Duration pause = 5s;
    std::size_t min_bytes_before_pause = 4 << 20;
    std::shared_ptr<Loaded> loaded{};  // recover() empties it
  };

  /// Raft may let the log before it go.
  struct Taken {
    raft::SnapshotMeta meta;
  };
  /// For followers that asked for one.
  struct Built {
    raft::SnapshotRef snapshot;
  };
  /// A received one is ready to be installed, or never will be.
  struct Received {
    raft::SnapshotMeta meta;
    std::string error;
    bool newer = false;  // only newer releases read it
  };
  /// One of our own came to nothing; the log stays as it is.
  struct Failed {
    std::string error;
  };
  using Output = std::variant<Taken, Built, Received, Failed>;

  Snapshotting(Config config, Rng rng)
      : config_(std::move(config)), rng_(rng), store_(store_in(config_.directory, config_.chunk_bytes)) {}

  struct Recovered {
    std::optional<raft::SnapshotMeta> meta;
    state::State state;
    std::vector<std::string> notes;
  };
  std::expected<Recovered, std::string> recover(Instant now, const world::DirectoryRead& read);

  /// Counts from now on; of the waits for the next one, the old and the new, the shorter.
  void reload(Instant now, std::uint64_t threshold, Duration interval);
  /// Another entry of that weight was applied at `index`.
  void applied(raft::Index index, std::size_t weight);
  /// A command of this size without compression is applied.
  void decoded(Instant now, std::size_t plain_bytes);
  /// Raft wants one for a follower.
  void want() { wanted_ = true; }
  /// The leader sent one.
  void received(raft::SnapshotRef snapshot) { to_open_ = std::move(snapshot); }
  /// The state of the snapshot that Raft has installed.
  state::State installed(const raft::SnapshotMeta& meta);
  /// Raft has been told of the one it received, and has installed it or has no use for it.
  void received_done() {
    opened_.reset();
    told_ = false;
  }

  /// What there is to do now, given the state with everything up to `meta.index` applied.
  bool wants_build(Instant now) const;
  world::Compute build(Instant now, state::State state, raft::SnapshotMeta meta, world::ComputeToken token,
                       PureResults* shared = nullptr, Origin origin = unknown_origin);
  bool wants_next_part() const { return building_ && !building_->token && store_.wants_part(); }
  world::Compute next_part(world::ComputeToken token);
  bool wants_open() const { return to_open_ && !opening_ && !opened_; }
  world::Compute open(Instant now, world::ComputeToken token);
  bool wants_batch() const { return store_.wants_batch(); }
  world::DiskBatch take_batch(world::DiskToken token) { return store_.take_batch(token); }

  bool awaits(world::DiskToken token) const { return store_.awaits(token); }
  void disk_done(Instant now, const world::DiskBatchDone& done, std::vector<Output>& out);
  void computed(Instant now, const world::Computed& computed, std::vector<Output>& out);
  /// When something may be to do though nothing happens.
  Instant deadline() const;

  struct Stats {
    std::uint64_t last_index = 0, last_term = 0;  // of the newest on disk
    std::uint64_t taken = 0, installed = 0, failed = 0;
    std::uint64_t refused = 0;                  // that came and could not be read
    base::Tally copied, built, written, whole;  // the time that ours took: the state's copy, chunks, files, all of it
    base::Tally restored;                       // that it took to make a state of one
  };
  const Stats& stats() const { return stats_; }

 private:
  // So that a simulated snapshot of small chunks goes to the disk in several, as a large one of real chunks does.
  static constexpr std::size_t chunks_in_a_batch = 4;
  bool due() const { return applied_.value >= begun_at_.value + config_.threshold; }
  bool is_due_at_a_pause() const;
  void wait_again(Instant now);
  void take_part(Instant now, std::vector<Output>& out);
  void write_next(Instant now, std::vector<Output>& out);
  void stored(const raft::SnapshotMeta& meta);

  Config config_;
  Rng rng_;
  storage::SnapshotStore store_;
  raft::Index on_disk_;   // the newest snapshot's
  raft::Index begun_at_;  // where the last one of ours was begun
  raft::Index applied_;
  std::size_t bytes_since_ = 0;
  std::size_t plain_bytes_since_ = 0;  // which a restart would have to replay
  std::size_t recent_bytes_ = 0;       // since `paused_at_` was set
  Instant paused_at_;                  // unless more is written
  std::size_t last_bytes_ = 0;         // of the last snapshot, without compression
  std::size_t opened_bytes_ = 0;
  Instant not_before_;
  bool wanted_ = false;

  template <class WorkType>
  struct Running {
    std::optional<world::ComputeToken> token;  // empty between two parts
    std::shared_ptr<WorkType> work;
    Instant since;
  };
  std::optional<Running<BuildSnapshot>> building_;
  bool building_for_follower_ = false;
  /// What has become of the earlier parts of the one that is being built.
  enum class Parts { none, in_the_store, lost };
  Parts parts_ = Parts::none;
  raft::SnapshotRef to_write_;  // built, and waits for the store
  Instant built_since_;         // to_write_'s beginning
  Instant whole_since_;         // of the one that the store writes
  Instant writing_since_;
  raft::SnapshotRef to_open_;
  std::optional<Running<OpenSnapshot>> opening_;
  std::optional<std::pair<raft::SnapshotRef, state::State>> opened_;  // to be stored, being stored, or to be installed
  bool told_ = false;                                                 // that it is ready, or of no use
  bool storing_received_ = false;
  Stats stats_;
};

}  // namespace core::server
