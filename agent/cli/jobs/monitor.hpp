// Follows an evaluation, and the deployment that it is part of, until they have ended, telling what happens.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// What has been told of one evaluation so far. Pure: states and the time in nanoseconds since 1970 in, lines out.
class EvalMonitor {
 public:
  explicit EvalMonitor(bool verbose) : style_{.verbose = verbose} {}

  /// The lines about what is new in this evaluation and its allocations.
  std::vector<std::string> update(const Json& eval, const Json& allocs, std::int64_t now);
  /// Whether it has ended, and the lines that say how.
  static bool ended(const Json& eval);
  std::vector<std::string> conclude(const Json& eval, std::int64_t now) const;

 private:
  std::vector<std::string> update_allocs(const Json& allocs, std::int64_t eval_index, std::int64_t now);

  struct Told {
    std::string node, job, deployment;
    std::string status = "pending";
    std::map<std::string, std::string> allocs;  // client status by id
  };
  Style style_;
  Told told_;
};

/// Exit code: 0, 1 when it cannot be followed, 2 when allocations could not be placed.
int monitor_evaluation(Call& call, std::string id, bool verbose);
/// Monitors the evaluation of a registration, given its response, and fails if another version has run in its place.
/// With `awaits_result` it waits for the end of a batch job's run, and returns the exit code for its result.
int monitor_submission(Call& call, const Json& response, bool awaits_result, bool verbose);
/// Prints a deployment whenever it changes, until it is over. A failed one is followed by what takes its place. Whether
/// the last one went well.
bool monitor_deployment(Call& call, std::string id, bool verbose, core::Duration pause = std::chrono::seconds(1));

}  // namespace agent::cli
