// Recognizes the nodes that an imported cluster waits for, as an operator does: by their status and its description.
#pragma once

#include "simulator/rules/jobs/rows.hpp"

namespace simulator::promises {

bool has_not_moved(const model::Node* node);
/// Whether an allocation of the job may be running on a machine that has not moved. Changes to such a job may wait.
bool runs_in_old_cluster(const State& state, const model::Job& job);

}  // namespace simulator::promises
