// Tracks the log entries, term, vote and snapshot that would survive a power loss right now. Frames come from the
// simulated disk as syncs complete and are decoded by the log recovery code (core/storage). The server's own Raft and
// storage state is not used.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/storage/frame.hpp"
#include "io-sim/disk.hpp"

namespace simulator::checkers {

class DurableLog final : public io_sim::PlatterWatcher {
 public:
  /// Watches `disk`, which must outlive this object.
  explicit DurableLog(io_sim::Disk& disk);
  ~DurableLog() override;
  DurableLog(const DurableLog&) = delete;
  DurableLog& operator=(const DurableLog&) = delete;

  const core::raft::HardState& hard_state() const { return now_.log.state.hard_state; }
  core::raft::Index last_index() const { return now_.log.last_index(); }
  /// Entries up to this index have been removed from the log files.
  core::raft::Index base() const { return now_.log.state.base.index; }
  /// The last index in the newest complete snapshot, or zero if there is no snapshot.
  core::raft::Index snapshot() const { return now_.snapshot; }
  /// Returns the term of the entry at `index`, or zero if the entry is not in the log.
  core::raft::Term term_at(core::raft::Index index) const { return now_.term_at(index); }
  /// Whether the entry is in the log or in a snapshot. After a disk is replaced, the old disk's entries still count
  /// until a new log is started, because the server may have acknowledged them just before the replacement.
  bool holds(core::raft::Index index, core::raft::Term term) const;
  /// How many times the disk was replaced by a new disk or an older copy.
  std::uint64_t replacements() const { return replacements_; }

  /// Whether the files still give the log that was synced. They are read only after one has been removed.
  bool reads_back();

  void written(const core::world::WriteAt& write) override;
  void names_changed() override;
  void replaced() override;

 private:
  struct Held {
    core::storage::Replay log;
    core::raft::Index snapshot;
    std::uint64_t next_frame = 1;

    core::raft::Term term_at(core::raft::Index index) const;
    bool holds(core::raft::Index index, core::raft::Term term) const;
  };
  void take(const core::world::WriteAt& write);
  void look_for_snapshot();

  io_sim::Disk& disk_;
  Held now_;
  std::optional<Held> before_;                         // contents of the removed disk
  std::vector<core::world::WriteAt> nameless_;         // synced writes to files whose names are not yet durable
  std::string named_;                                  // the last written segment whose file name is durable
  std::map<std::string, std::uint64_t> synced_sizes_;  // by path
  bool has_lost_a_file_ = false;
  std::string newest_snapshot_;
  std::uint64_t replacements_ = 0;
};

/// Holds one DurableLog per server, indexed by server number.
using DurableLogs = std::vector<std::unique_ptr<DurableLog>>;

}  // namespace simulator::checkers
