// What the scheduler would do with a job that is not registered: `nomad job plan`. Pure functions of a state.
#pragma once

#include <expected>
#include <string>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// The region's settings, with those of the node pool over them.
model::SchedulerConfig settings_of_pool(const state::State& state, std::string_view node_pool);

/// The scheduler's settings for an evaluation: the region's, and those of the job's node pool. `deployments`: all
/// servers of the region know them.
scheduler::Config scheduler_config_for(const state::State& state, const model::Evaluation& eval, bool deployments);

/// Registers the job in a copy of the state and schedules it there. The error says why it cannot be registered.
std::expected<scheduler::Scheduled, std::string> dry_run(state::State state, const model::Job& job, bool deployments,
                                                         Now now, Rng& rng);

}  // namespace core::server
