// CHECKS: `check_restart` restarts a task if and only if its limit and grace are exceeded. Every restart waits for
// `shutdown_delay` before it signals the task.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/tasks/service_facts.hpp"

namespace simulator::checkers {

/// Checks the CHECKS rule for one allocation. Each method returns a description of the violation, or nullopt.
class CheckRestarts {
 public:
  std::optional<std::string> look(const AllocSight& sight, coverage::Coverage& coverage);
  std::optional<std::string> signalled(const AllocSight& sight, const std::string& task) const;

 private:
  struct Run {
    std::uint64_t incarnation = 0;
    io_sim::TrueTime known_at = io_sim::TrueTime::never();    // when the client saw the task start
    io_sim::TrueTime ordered_at = io_sim::TrueTime::never();  // when the restart was requested
  };
  std::optional<std::string> overdue(const AllocSight& sight, const JobCheck& one) const;

  std::map<std::string, Run> runs_;  // keyed by task name
};

}  // namespace simulator::checkers
