// QUORUM: what a leader takes for committed is on the disks of a quorum of the configuration in force, each entry of
// it. Disks count, not what their servers say of them: one that is down still holds what it had. What a leader decides
// itself is of its own term (Raft §5.4.2).
#pragma once

#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/raft/durable_log.hpp"

namespace simulator::checkers {

class Quorum final : public Checker {
 public:
  /// The disks outlive it.
  explicit Quorum(const DurableLogs& disks) : disks_(disks), ids_(disks.size()), leading_(disks.size()) {}
  std::string_view invariant() const override { return "QUORUM"; }
  std::optional<std::string> saw(const Sight& sight) override;

 private:
  // A server when it last did not lead.
  struct Leading {
    std::uint64_t life = 0;
    core::raft::Term term;
    core::raft::Index commit;
  };
  core::raft::Index commit_when_elected(const Sight& sight) const;
  bool holds(const core::raft::Configuration& configuration, core::raft::Index index, core::raft::Term term,
             std::size_t& copies) const;

  const DurableLogs& disks_;
  std::vector<std::string> ids_;  // of the servers that they belong to
  std::vector<Leading> leading_;
  core::raft::Index checked_;  // no leader has been asked about more
  core::raft::Configuration before_;
};

}  // namespace simulator::checkers
