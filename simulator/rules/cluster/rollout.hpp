// ROLLOUT: a job never updates more allocations at the same time than its update block allows. The count includes the
// allocations that a plan replaces and the new allocations that are not yet healthy.
#pragma once

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class Rollout final : public Checker {
 public:
  std::string_view invariant() const override { return "ROLLOUT"; }
  std::optional<std::string> committed(const Commit& commit) override;
};

}  // namespace simulator::checkers
