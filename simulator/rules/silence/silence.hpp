// SILENCE: "No problems" is true, and so is a problem.
//
// - No shortfall (shortfall.hpp), and no visitor's failure, lasts for a minute with neither progress nor a problem that
//   names it.
// - A job or machine that has been well for two minutes has no problem that says otherwise.
//
// A silence is often the consequence of a bug that another rule describes better. So the rule keeps its first failure
// until the run is over.
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/rules/tasks/known_serving.hpp"

namespace simulator::checkers {

/// `committed` is the region's newest state, which its owner keeps current.
std::unique_ptr<Rule> make_silence(const Cluster& cluster, std::size_t region, const KnownServing& known,
                                   const core::state::State& committed);

}  // namespace simulator::checkers
