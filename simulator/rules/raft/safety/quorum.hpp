// QUORUM: each entry that a leader commits is on the disks of a quorum of its configuration, and the last one is of its
// own term (Raft §5.4.2). The disk of a server that is down still counts.
#pragma once

#include <vector>

#include "simulator/rules/raft/safety/view.hpp"

namespace simulator::raft_rules {

class Quorum {
 public:
  explicit Quorum(std::size_t servers) : seen_(servers) {}
  static constexpr const char* rule = "QUORUM";
  Wrong check(const View& view, const Disks& disks);

 private:
  struct Seen {
    std::string id;
    std::uint64_t life = 0;
    core::raft::Index committed;
    std::optional<core::raft::Term> led;      // a leader may commit and step down in one event
    core::raft::Configuration configuration;  // with which it led; one event of an agent may commit and change it
  };
  Wrong check_commit(const View& view, const Disks& disks);

  std::vector<Seen> seen_;
  core::raft::Index checked_;  // the highest index that a leader has committed
};

}  // namespace simulator::raft_rules
