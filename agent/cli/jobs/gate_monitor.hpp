// Tells the user why a monitored evaluation waits at its job's gate, and how that wait has ended.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

class GateMonitor {
 public:
  struct Config {
    bool is_unmet = false;       // the registration has said that the dependencies are not met yet
    bool awaits_result = false;  // a batch job is followed until its dependencies are met
  };

  explicit GateMonitor(Config config) : config_(config), is_unmet_(config.is_unmet) {}

  /// Call with each reading of the evaluation, and of those that follow it. Returns an exit code if monitoring should
  /// end: when the version will never start, or when a batch job stays in line, so that a script can submit the next.
  std::optional<int> update(Call& call, const Json& eval);
  /// Reads a path. A wait can be long, so during one this outlasts a restart of the agent or an election.
  std::expected<Json, ApiError> get(Call& call, const std::string& path, const Query& query = {}) const;
  /// The `Result` and `Cause` of a version that will never start, as a run has them. Otherwise null.
  const Json& result() const { return result_; }

 private:
  std::optional<int> report_wait(Call& call, const Json& eval);
  std::optional<int> report_end(Call& call, const Json& eval);
  void report_admission(Call& call, const Json& eval);
  Json read_job(Call& call, const Json& eval, const std::string& route) const;
  Json gate_of(Call& call, const Json& eval) const;
  Json version_of(Call& call, const Json& eval) const;

  Config config_;
  bool is_unmet_;  // when it was last seen, the version waited for its dependencies
  bool is_update_ = false;
  bool has_waited_ = false;
  std::string told_;
  Json result_;
};

}  // namespace agent::cli
