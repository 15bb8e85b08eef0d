// HEALTHY: an update stops no healthy allocation while `max_parallel` allocations of the group are not healthy.
#pragma once

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class EnoughHealthy final : public Checker {
 public:
  std::string_view invariant() const override { return "HEALTHY"; }
  std::optional<std::string> committed(const Commit& commit) override;

  /// Maximum age of the state that a plan is based on.
  static constexpr core::Duration age_of_plans{10'000'000'000};
};

}  // namespace simulator::checkers
