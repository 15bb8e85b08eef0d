// Formats a command's changes to jobs, deployments, allocations, evaluations and nodes, one per line.
#pragma once

#include <string>
#include <vector>

#include "core/state/state.hpp"

namespace simulator::quick {

std::vector<std::string> changes_text(const core::state::State& before, const core::state::State& after,
                                      const core::state::Applied& applied);

}  // namespace simulator::quick
