// QUORUM, of the configuration's own changes: at most one is under way, and a leader begins none before it has
// committed an entry of its own term (Raft thesis §4.1, and Ongaro's correction of July 2015): else two quorums need
// not overlap.
#pragma once

#include <vector>

#include "simulator/rules/raft/safety/commits.hpp"

namespace simulator::raft_rules {

class Changes {
 public:
  explicit Changes(std::size_t servers) : seen_(servers) {}
  static constexpr const char* rule = "QUORUM";
  Wrong check(const View& view);
  /// A snapshot of committed entries carries the configuration of its own index.
  static Wrong check_snapshot(const std::string& name, const core::raft::SnapshotMeta& meta, const Commits& commits);

 private:
  struct Seen {
    std::uint64_t life = 0;
    core::raft::Index index;  // of the configuration in force
  };
  std::vector<Seen> seen_;
};

}  // namespace simulator::raft_rules
