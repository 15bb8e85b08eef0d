// Routes that show why jobs wait: a job's gate, and the batch queue of a node pool.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

Outcome job_gate(Call& call);
Outcome queue_jobs(Call& call);
Outcome queue_status(Call& call);

/// Returns an error for a cycle or for a job that never reaches its status, or else an empty string.
std::string refusal_of_dependencies(const Call& call, const model::Job& job);
/// Notes in the command whether its job's dependencies are met, and by which runs. Every registration of a job that an
/// operator has chosen needs this. `returning` is the stored version that it brings back, or null.
void judge_dependencies(const Call& call, state::RegisterJob& command, const model::Job* returning = nullptr);
/// The index that `EnforceIndex` compares, or 0 if `stored` is null.
std::uint64_t checked_index(const state::State& state, const model::Job* stored);
/// Adds a warning if the job's registration would discard an update that waits.
void warn_of_discarded_update(const state::State& state, const model::Job& job, std::vector<std::string>& warnings);
/// Adds a warning if the job would wait after its registration.
void warn_of_wait(Call& call, const model::Job& job, std::vector<std::string>& warnings);

}  // namespace core::api
