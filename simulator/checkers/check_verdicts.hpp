// HEALTHY: for deployments and drains alike, an allocation whose checks fail does not become healthy, and one whose
// checks pass does in time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "simulator/checkers/service_facts.hpp"

namespace simulator::checkers {

/// Of one allocation.
class CheckVerdicts {
 public:
  /// Returns what is wrong.
  std::optional<std::string> look(const AllocSight& sight);

 private:
  bool was_undecided_ = false;                                  // at the last look
  io_sim::TrueTime running_since_ = io_sim::TrueTime::never();  // its tasks, by this version of the allocation
  std::uint64_t modify_index_ = 0;
};

}  // namespace simulator::checkers
