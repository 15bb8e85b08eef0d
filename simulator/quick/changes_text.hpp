// What one command did to jobs, deployments, allocations, evaluations and nodes, a line each.
#pragma once

#include <string>
#include <vector>

#include "core/state/state.hpp"

namespace simulator::quick {

std::vector<std::string> changes_text(const core::state::State& before, const core::state::State& after,
                                      const core::state::Applied& applied);

}  // namespace simulator::quick
