// DURABLE: what a server's Raft takes for durable would survive a loss of power at this moment: the simulated disk is
// asked, not the server. And what its disk holds when it starts is in its log, whatever ended it. (That whole
// acknowledged writes are there is LIN's.)
#pragma once

#include <vector>

#include "simulator/rules/raft/safety/view.hpp"

namespace simulator::raft_rules {

class Durable {
 public:
  explicit Durable(std::size_t servers) : seen_(servers) {}
  static constexpr const char* rule = "DURABLE";
  Wrong check(const View& view, const Disks& disks);
  /// The part of the rule that also applies while the server is down.
  static Wrong check_disk(const std::string& name, const Disks::Summary& disk);

 private:
  struct Seen {
    std::uint64_t life = 0;
    core::raft::Index checked;  // what Raft takes for durable is on the disk up to here
  };
  Wrong wrong_at_start(const View& view, const Disks& disks) const;
  Wrong wrong_belief(const View& view, const Disks& disks);

  std::vector<Seen> seen_;
};

}  // namespace simulator::raft_rules
