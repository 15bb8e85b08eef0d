// What `operator snapshot restore` would leave behind and hold, in the words of the import itself.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/migrate/cluster_check.hpp"
#include "core/state/state.hpp"

namespace agent::cli::migrate {

/// `state` has at least the jobs, the deployments and the locked variables. `left_behind` is what did not fit into it,
/// as in core::migration::NomadState. A finding goes to its job in `found` if it has one, and to `cluster` otherwise.
void check_import(const core::state::State& state, const std::vector<std::string>& left_behind, Findings& found,
                  ClusterCheck& cluster);

}  // namespace agent::cli::migrate
