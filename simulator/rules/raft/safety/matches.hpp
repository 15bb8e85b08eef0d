// ACK, as the leader sees it: a follower's disk holds the leader's entry at its match index. A
// follower that has reached a later term may have replaced the entry since it replied.
#pragma once

#include <vector>

#include "simulator/rules/raft/safety/view.hpp"

namespace simulator::raft_rules {

class Matches {
 public:
  static constexpr const char* rule = "ACK";
  explicit Matches(std::size_t servers) : ids_(servers), elected_(servers) {}
  Wrong check(const View& view, const Disks& disks);

 private:
  std::vector<std::string> ids_;
  // For each server, the last term that it led, and how many disks had been replaced when it was elected.
  std::vector<std::pair<core::raft::Term, std::uint64_t>> elected_;
};

}  // namespace simulator::raft_rules
