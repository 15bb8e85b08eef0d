// Routes that hold a job back and release it, and what a registration has to know of jobs that were imported.
#pragma once

#include <optional>
#include <string>

#include "core/api/call.hpp"

namespace core::api {

Outcome job_hold(Call& call);
Outcome job_release(Call& call);

/// For whoever registers or plans a job that is held.
std::optional<std::string> held_warning(const state::State& state, const model::Job& job);

/// Makes `job` the same as `stored` where they differ only in details without effect. Nomad does not store those, so an
/// imported job lacks them, and a new version would run a batch job again. `stored` may be null.
void keep_if_equivalent(model::Job& job, const model::Job* stored);

}  // namespace core::api
