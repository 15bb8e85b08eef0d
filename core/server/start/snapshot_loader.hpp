// Loads a snapshot on several threads. Its segments are decoded side by side, and one work at a time adds their records
// to the tables, in order. The state does not depend on the order in which works finish.
//
// Run all that next() returns, and pass each to finished(), until is_done().
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>
#include "core/raft/snapshot.hpp"
#include "core/state/state.hpp"
#include "core/world/process.hpp"

namespace core::server {

class SnapshotLoader {
 public:
  /// Of compressed records. Similar jobs shrink a hundredfold, and all segments under way are held decoded.
  static constexpr std::size_t default_segment_bytes = 4 << 10;

  explicit SnapshotLoader(raft::SnapshotRef snapshot, std::size_t segment_bytes = default_segment_bytes);

  /// Returns null if nothing can begin now.
  std::shared_ptr<world::Work> next();
  void finished(const world::Work& work);
  bool is_done() const { return phase_ == Phase::done && running_ == 0; }
  /// Returns nothing if the snapshot is damaged. open_snapshot() then says where.
  std::optional<state::State> take();
  std::uint64_t plain_bytes() const { return plain_bytes_; }

 private:
  struct Segment;
  struct Building;
  enum class Phase { records, finish, done };

  std::string cut_segment();
  std::shared_ptr<world::Work> choose();
  std::shared_ptr<world::Work> add_decoded();

  raft::SnapshotRef snapshot_;
  std::size_t segment_bytes_;
  std::size_t next_chunk_ = 0;
  std::string uncut_;                              // from the chunks before that one
  std::deque<std::shared_ptr<Segment>> segments_;  // whose records are not being added yet
  std::shared_ptr<Building> building_;             // belongs to the works while any runs
  const world::Work* adding_ = nullptr;
  std::vector<std::function<void()>> steps_;  // of Restore::next_steps(), not yet begun
  Phase phase_ = Phase::records;
  std::size_t running_ = 0;
  std::uint64_t plain_bytes_ = 0;
};

}  // namespace core::server
