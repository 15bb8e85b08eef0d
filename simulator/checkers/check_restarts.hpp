// CHECKS: `check_restart` restarts a task when its limit and grace say so, and only then. The signal of any restart
// comes after `shutdown_delay`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "simulator/checkers/service_facts.hpp"
#include "simulator/coverage/coverage.hpp"

namespace simulator::checkers {

/// Of one allocation. Each function returns what is wrong.
class CheckRestarts {
 public:
  std::optional<std::string> look(const AllocSight& sight, coverage::Coverage& coverage);
  std::optional<std::string> signalled(const AllocSight& sight, const std::string& task) const;

 private:
  struct Run {
    std::uint64_t incarnation = 0;
    io_sim::TrueTime known_at = io_sim::TrueTime::never();    // its client has heard of its start
    io_sim::TrueTime ordered_at = io_sim::TrueTime::never();  // to restart
  };
  std::optional<std::string> overdue(const AllocSight& sight, const JobCheck& one) const;

  std::map<std::string, Run> runs_;  // by task
};

}  // namespace simulator::checkers
