// HEALTHY: in deployments and drains, an allocation with failing checks never becomes healthy, and an allocation with
// passing checks becomes healthy in time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "simulator/rules/tasks/service_facts.hpp"

namespace simulator::checkers {

/// Checks the HEALTHY rule for one allocation.
class CheckVerdicts {
 public:
  /// Returns the violation, if any.
  std::optional<std::string> look(const AllocSight& sight);

 private:
  bool was_undecided_ = false;                                  // health was not set at the last look()
  io_sim::TrueTime running_since_ = io_sim::TrueTime::never();  // when this version's tasks began to run
  std::uint64_t modify_index_ = 0;
};

}  // namespace simulator::checkers
