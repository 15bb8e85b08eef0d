// Routes that hold and release jobs.
#pragma once

#include <optional>
#include <string>

#include "core/api/call.hpp"

namespace core::api {

Outcome job_hold(Call& call);
Outcome job_release(Call& call);

/// Returns the warning for registering or planning a held job.
std::optional<std::string> held_warning(const state::State& state, const model::Job& job);

}  // namespace core::api
