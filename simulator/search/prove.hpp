// Proves the cause of a failed run by trial runs that leave out some of its operations.
//
// 1. Find a baseline that holds: no operation, or else the fewest steps that an expectation needs, such as its job.
// 2. Find operations that make the baseline fail, of which none can be left out. They are a cause.
// 3. Play all the other operations. If that run fails too, find the next cause among them.
//
// Leaving out an operation shifts later delays and losses, so a trial may hold by luck. Each trial that must hold for
// the claim to be true is therefore repeated in other timings (io_sim::Choices::vary_timing).
#pragma once

#include "simulator/report/proof.hpp"
#include "simulator/search/sweep.hpp"

namespace simulator::search {

/// Timing 0 is the run's own. Timing 1 shares its beginning, and so its leader. The later ones also give the agents
/// other seeds, and so other election timeouts.
inline std::optional<OtherTiming> timing_of(const report::Proof& proof, std::uint32_t timing) {
  if (timing == 0) return std::nullopt;
  return OtherTiming{timing, timing == 1 ? proof.varied_from : core::Duration{}};
}

/// `options` make the failed run. They must not branch: give the recorded choices of a future as a script.
report::Proof prove_cause(const Scenario& scenario, const RunOptions& options, TrialBudget budget);

}  // namespace simulator::search
