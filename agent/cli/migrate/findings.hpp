// What `operator migrate check` has found in a cluster of HashiCorp's Nomad, and how it is printed.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "agent/cli/json.hpp"

namespace agent::cli::migrate {

/// In rising order. A note changes no verdict.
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
  /// What could not be read, and why. With any of these there is no verdict.
  std::vector<std::string> unread;
  std::size_t ended_launches = 0;  // of periodic and parameterized jobs; they do not run again and are not judged
};

/// 0: everything runs. 1: something was not read. 2: something is blocked. 3: something differs.
int exit_code_of(const Findings& findings);
std::string findings_text(const Findings& findings);
Json findings_json(const Findings& findings);

}  // namespace agent::cli::migrate
