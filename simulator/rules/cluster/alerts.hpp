// ALERT: judges the problem webhook by the requests that its receiver has answered.
//
// - The servers record a problem as delivered, or delete a resolved one, only after the receiver has accepted it.
// - After the faults, the receiver has accepted every stored problem.
// - A leader whose requests have failed for minutes has announced that as a problem.
// - A leader sends nothing before the time that `Retry-After` has named.
#pragma once

#include <memory>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::checkers {

/// Returns null unless all servers have the same webhook, in the format `json`, and it is one of the scenario's sites.
std::unique_ptr<Rule> make_alerts(const Cluster& cluster, const Scenario& scenario, std::size_t region,
                                  const core::state::State& committed, coverage::Coverage& coverage);

}  // namespace simulator::checkers
