// Routes that show why jobs wait: a job's gate, and the batch queue of a node pool.
#pragma once

#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

Outcome job_gate(Call& call);
Outcome queue_jobs(Call& call);
Outcome queue_status(Call& call);

/// Returns an error for a cycle or for a job that never reaches its status, or else an empty string.
std::string refusal_of_dependencies(const state::State& state, const model::Job& job);
/// Adds a warning if the job would wait after its registration.
void warn_of_wait(Call& call, const model::Job& job, std::vector<std::string>& warnings);

}  // namespace core::api
