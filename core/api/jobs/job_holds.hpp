// Routes that hold and release jobs.
#pragma once

#include <optional>
#include <string>

#include "core/api/call.hpp"

namespace core::api {

Outcome job_hold(Call& call);
Outcome job_release(Call& call);

/// Returns the warning to show when a held job is registered or planned, or nullopt if the job is not held.
std::optional<std::string> held_warning(const state::State& state, const model::Job& job);

}  // namespace core::api
