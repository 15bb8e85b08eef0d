// ELECT: at most one leader a term, over all lives of all servers; and each was elected by votes that are on the disks
// of a majority of the voters, where no crash can take them back.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "simulator/rules/raft/safety/view.hpp"

namespace simulator::raft_rules {

class Elect {
 public:
  /// Of no servers: votes are not looked at, for want of knowing all servers at every moment.
  explicit Elect(std::size_t servers = 0) : disks_(servers) {}
  static constexpr const char* rule = "ELECT";
  Wrong check(const View& view);
  std::uint64_t memory() const { return memory_; }

 private:
  struct Disk {
    std::string id;
    core::raft::HardState hard_state;  // as it last was, durably
  };
  std::size_t votes_on_disks(const View& view) const;

  std::map<core::raft::Term, std::string> leaders_;  // by the server's name
  std::vector<Disk> disks_;
  std::uint64_t memory_ = 0;
};

}  // namespace simulator::raft_rules
