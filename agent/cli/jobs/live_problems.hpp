// Fetches what the clients know about a problem, and prints a job's problems while a command waits for it.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// Takes rows of /v1/jobs/health, or root causes. Gives their first problems the member "Evidence", with the output
/// of failing checks and the last log lines. What the token may not read, or a node does not send soon, is left out.
Json with_evidence(Call& call, Json rows);

class ProblemMonitor {
 public:
  ProblemMonitor(Call& call, bool verbose) : call_(call), verbose_(verbose) {}

  /// Prints the problems that it has not printed yet. `about` has the job's "JobID" and "Namespace". Unless `is_last`
  /// is set, it asks the servers only every few seconds.
  void look(const Json& about, bool is_last);

 private:
  Call& call_;
  bool verbose_;
  std::int64_t look_at_ = 0;
  std::set<std::string> printed_;
};

}  // namespace agent::cli
