// What a server would find on its disk after a loss of power at this moment: the log's entries, the term, the vote and
// the snapshot. The simulated disk says so, frame by frame as syncs complete, read by the code that recovers a server's
// log (core/storage); Raft and the storage layer are not asked.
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
  /// Watches the disk, which outlives it.
  explicit DurableLog(io_sim::Disk& disk);
  ~DurableLog() override;
  DurableLog(const DurableLog&) = delete;
  DurableLog& operator=(const DurableLog&) = delete;

  const core::raft::HardState& hard_state() const { return now_.log.state.hard_state; }
  core::raft::Index last_index() const { return now_.log.last_index(); }
  /// The entries up to there are gone from the log's files.
  core::raft::Index base() const { return now_.log.state.base.index; }
  /// The last that the newest whole snapshot holds; zero without one.
  core::raft::Index snapshot() const { return now_.snapshot; }
  /// Zero of an entry that is not in the log.
  core::raft::Term term_at(core::raft::Index index) const { return now_.term_at(index); }
  /// Whether the entry is in the log or in a snapshot. A disk that was taken away counts for what it held until another
  /// log begins in its place: its server may have promised it a moment before.
  bool holds(core::raft::Index index, core::raft::Term term) const;
  /// How often another disk, or an older copy of this one, was put in its place.
  std::uint64_t replacements() const { return replacements_; }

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
  std::optional<Held> before_;                  // on the disk that was taken away
  std::vector<core::world::WriteAt> nameless_;  // on the platter, in files whose names are not
  std::string named_;                           // the segment written to last: its name is on the platter
  std::string newest_snapshot_;
  std::uint64_t replacements_ = 0;
};

/// By server.
using DurableLogs = std::vector<std::unique_ptr<DurableLog>>;

}  // namespace simulator::checkers
