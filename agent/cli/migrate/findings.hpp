// The findings of `operator migrate check` and their formatting.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "agent/cli/json.hpp"

namespace agent::cli::migrate {

/// Severities in increasing order. A note does not affect the result of the check.
enum class Severity { note, differs, blocked };

struct Finding {
  Severity severity = Severity::note;
  std::string kind;  // one-word category for scripts, such as "driver" or "keyring"
  std::string message;
};

struct JobFindings {
  std::string name_space;
  std::string id;
  std::string type;
  std::string status;
  std::vector<Finding> findings{};
};

struct Findings {
  std::vector<JobFindings> jobs;
  std::vector<Finding> cluster;
  /// Errors from reading the cluster. If there are any, the check is incomplete and reports no overall result.
  std::vector<std::string> unread;
  // Number of finished child jobs of periodic and parameterized jobs. They do not run again and are not checked.
  std::size_t ended_launches = 0;
};

/// Returns 0 if everything can be migrated, 1 if part of the cluster could not be read, 2 if a finding blocks the
/// migration, and 3 if something would behave differently.
int exit_code_of(const Findings& findings);
/// Also true if the check is incomplete.
bool is_blocked(const Findings& findings);
std::string findings_text(const Findings& findings);
Json findings_json(const Findings& findings);

}  // namespace agent::cli::migrate
