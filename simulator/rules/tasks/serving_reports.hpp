// SERVING, on the client's side:
//
// - The rows say whether an allocation with checks serves, once the servers must know (known_serving.hpp). This covers
//   both providers, and everything that reads the rows.
// - An instance has left the servers' list and Consul before its main task gets the stop signal.
// - The log gets at most five failures of one check in a minute, unless its task or agent restarts or a deployment
//   judges it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/tasks/known_serving.hpp"

namespace simulator::checkers {

class ServingReports final : public Rule {
 public:
  /// `committed` is the region's newest state, which its owner keeps current.
  ServingReports(const Cluster& cluster, const KnownServing& known, const core::state::State& committed,
                 coverage::Coverage& coverage)
      : cluster_(cluster), known_(known), committed_(committed), coverage_(coverage) {}

  Wrong committed(const Commit& commit) override;
  Wrong at_intervals(const Round& round) override;
  std::optional<Violation> task_signalled(const TaskSignal& signal) override;

 private:
  struct Watched {
    std::tuple<std::uint64_t, std::uint64_t, std::string, bool> epoch;  // agent life, restarts, deployment, verdict
    std::map<std::pair<std::string, std::string>, std::vector<TrueTime>> failures;  // recent ones, by service and check
  };

  Wrong count_failures(const core::model::Allocation& stored, const core::model::Allocation& report);

  const Cluster& cluster_;
  const KnownServing& known_;
  const core::state::State& committed_;
  coverage::Coverage& coverage_;
  std::map<std::string, Watched> watched_;  // the allocations that have checks, by ID
  std::string last_compared_;
};

}  // namespace simulator::checkers
