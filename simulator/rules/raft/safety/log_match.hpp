// LOGMATCH: two logs that have the same term at an index are equal up to there. Each entry is hashed together with
// all before it; equal (index, term) must have equal hashes, over all servers and all of the run.
#pragma once

#include <vector>

#include "simulator/rules/raft/safety/view.hpp"

namespace simulator::raft_rules {

class LogMatch {
 public:
  explicit LogMatch(std::size_t servers) : logs_(servers) {}
  static constexpr const char* rule = "LOGMATCH";
  Wrong check(const View& view);
  /// The history begins with this snapshot. Call it before check().
  void begin_after(const core::raft::SnapshotMeta& first);
  std::uint64_t memory() const { return memory_; }

 private:
  struct Mine {
    core::raft::Term term;
    core::raft::Payload payload;  // held, so that its address stays its own
    std::uint64_t chain = 0;
  };
  struct Known {
    core::raft::Term term;
    std::uint64_t chain = 0;
    std::size_t server = 0;
  };
  struct Server {
    std::uint64_t life = 0;
    std::uint64_t base = 0;        // the last index that a snapshot has taken the place of
    std::uint64_t base_chain = 0;  // the hash up to there
    std::vector<Mine> entries;     // [0] is index base + 1
    std::string name;
  };
  /// The log begins later now. False when nobody ever had what it says to begin after.
  bool move_base(Server& mine, const core::raft::Log& log) const;
  const Known* find(std::uint64_t index, core::raft::Term term) const;

  std::vector<Server> logs_;
  std::uint64_t first_known_ = 1;
  std::vector<std::vector<Known>> known_;  // by index, from `first_known_`: one for each term seen there
  std::uint64_t memory_ = 0;
};

}  // namespace simulator::raft_rules
