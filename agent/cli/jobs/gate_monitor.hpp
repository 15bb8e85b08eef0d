// Tells the user why a monitored evaluation waits at its job's gate.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

class GateMonitor {
 public:
  /// Call with each reading of the evaluation. Returns an exit code if monitoring should end: when the wait has
  /// failed, or when a batch job stays in line, so that a script can submit the next one.
  std::optional<int> update(Call& call, const Json& eval);
  /// Reads a path. A wait can be long, so during one this outlasts a restart of the agent or an election.
  std::expected<Json, ApiError> get(Call& call, const std::string& path) const;

 private:
  bool has_waited_ = false;
  std::string told_;
};

}  // namespace agent::cli
