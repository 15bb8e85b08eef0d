// Computes scheduler settings, and runs the scheduler without registering the job for `nomad job plan`. These functions
// do not change the caller's state.
#pragma once

#include <expected>
#include <string>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// Returns the region's settings with the node pool's overrides applied.
model::SchedulerConfig settings_of_pool(const state::State& state, std::string_view node_pool);

/// Returns an evaluation's scheduler settings, from the region and the job's node pool. `deployments` is true if all
/// servers in the region support deployments.
scheduler::Config scheduler_config_for(const state::State& state, const model::Evaluation& eval, bool deployments);

/// Registers and schedules the job in a copy of the state. Returns an error if the job cannot be registered.
std::expected<scheduler::Scheduled, std::string> dry_run(state::State state, const model::Job& job, bool deployments,
                                                         Now now, Rng& rng);

}  // namespace core::server
