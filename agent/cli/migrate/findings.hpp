// The findings of `operator migrate check` and their formatting.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "agent/cli/json.hpp"

namespace agent::cli::migrate {

/// In increasing order of severity. A note does not affect the verdict.
enum class Severity { note, differs, blocked };

struct Finding {
  Severity severity = Severity::note;
  std::string kind;  // one word for scripts: "driver", "keyring"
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
  /// Read errors. If there are any, the check gives no verdict.
  std::vector<std::string> unread;
  // Finished children of periodic and parameterized jobs. They do not run again and are not checked.
  std::size_t ended_launches = 0;
};

/// 0: everything runs. 1: something was not read. 2: something is blocked. 3: something differs.
int exit_code_of(const Findings& findings);
std::string findings_text(const Findings& findings);
Json findings_json(const Findings& findings);

}  // namespace agent::cli::migrate
