// Reports the records that `operator snapshot restore` would skip and the jobs it would hold, using the import's own
// messages.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/migrate/cluster_check.hpp"
#include "core/migration/losses.hpp"
#include "core/state/state.hpp"

namespace agent::cli::migrate {

/// `state` must contain the jobs, deployments and locked variables. `left_behind` lists the records that could not be
/// converted, as in core::migration::NomadState. Findings about a job go to `found`, all others to `cluster`.
void check_import(const core::state::State& state, const std::vector<std::string>& left_behind, Findings& found,
                  ClusterCheck& cluster);

/// The same for `NomadState::losses`, which also tell the jobs that they concern.
void check_losses(const core::state::State& state, const std::vector<core::migration::Loss>& losses, Findings& found,
                  ClusterCheck& cluster);

}  // namespace agent::cli::migrate
