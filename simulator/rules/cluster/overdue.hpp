// DEADLINE: a stalled deployment fails at its progress deadline, even across leader changes.
#pragma once

#include <map>
#include <string>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class Overdue final : public Checker {
 public:
  /// Checks one region.
  explicit Overdue(std::size_t region) : region_(region) {}
  std::string_view invariant() const override { return "DEADLINE"; }
  std::optional<std::string> at_intervals(const Round& round) override;

  /// How long a leader may take to mark the deployment as failed.
  static constexpr core::Duration patience{30'000'000'000};

 private:
  std::size_t region_;
  std::optional<NodeId> leader_;
  core::raft::Term term_;
  std::map<std::string, TrueTime> since_;  // when each deployment became overdue under the current leader
};

}  // namespace simulator::checkers
