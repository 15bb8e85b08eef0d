// DURABLE: what a server's Raft takes for durable would survive a loss of power at this moment: the simulated disk is
// asked, not the server. And what its disk holds when it starts is in its log, whatever ended it. (That whole
// acknowledged writes are there is LIN's.)
#pragma once

#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/raft/durable_log.hpp"

namespace simulator::checkers {

class Durable final : public Checker {
 public:
  /// The disks outlive it.
  explicit Durable(const DurableLogs& disks) : disks_(disks), seen_(disks.size()) {}
  std::string_view invariant() const override { return "DURABLE"; }
  std::optional<std::string> saw(const Sight& sight) override;

 private:
  struct Seen {
    std::uint64_t life = 0;
    core::raft::Index checked;  // what Raft takes for durable is on the disk up to here
  };
  std::optional<std::string> wrong_at_start(const Sight& sight) const;
  std::optional<std::string> wrong_belief(const Sight& sight);

  const DurableLogs& disks_;
  std::vector<Seen> seen_;
};

}  // namespace simulator::checkers
