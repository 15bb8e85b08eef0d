// Plans the adoption of a machine, or what is left of one that was interrupted.
#pragma once

#include <string>
#include <vector>

#include "core/adoption/machine.hpp"
#include "core/adoption/steps.hpp"

namespace core::adoption {

/// True if an earlier run has passed all checks and written all records. `cluster` is not needed then.
bool is_recorded(const Machine& machine);

/// Call only if the checks have found no blocker. `seeds`: this machine starts the new cluster from a snapshot.
std::vector<Step> plan_adoption(const Machine& machine, const ClusterView& cluster, bool seeds);

/// Returns how to stop a task whose processes are `processes`.
StopTasks::Task stop_of(const Machine& machine, const std::string& alloc_id, const model::Task& task,
                        Selection processes);

/// Returns one line about a step, for the operator.
std::string text_of(const Step& step);

}  // namespace core::adoption
