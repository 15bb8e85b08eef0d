// The results of runs, as the state has them.
#pragma once

#include <optional>

#include "core/state/state.hpp"

namespace core::state {

/// Returns model::finished_run() of a stored job. Reads the job's allocations only if the job is dead.
std::optional<model::JobRun> finished_run(const State& state, const model::Job& job);
/// The same while a command is applied. The job must be hot.
std::optional<model::JobRun> finished_run(const Tables& tables, const model::Job& job);

/// Returns the runs that a periodic or parameterized job remembers, or null if none has been recorded.
Ref<model::RunHistory> run_history(const State& state, const model::Job& parent);

}  // namespace core::state
