// Puts the operations of a run into words, and tells what followed from them.
#pragma once

#include <vector>

#include "simulator/report/proof.hpp"
#include "simulator/run/run.hpp"

namespace simulator::search {

/// The operations of the run that are in `wanted`, in the order in which it carried them out.
std::vector<report::ProofLine> described_operations(const Scenario& scenario, const RunLog& log,
                                                    const Operations& wanted);

/// The story from the first operation of `cause` to the failure, without the lines that `without`, the same run without
/// the cause, has by then as well.
std::vector<report::ProofLine> chain_to_failure(const Scenario& scenario, const RunLog& log, const RunLog& without,
                                                const Operations& cause, const checkers::Violation& failure);

/// A generated step is drawn for the cluster's state, so it can become another when earlier ones are left out. Adds to
/// such a step what it was in the chain.
void note_changed_steps(std::vector<report::ProofLine>& steps, const std::vector<report::ProofLine>& chain);

}  // namespace simulator::search
