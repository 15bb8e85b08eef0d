// Routes that hold a job back and release it.
#pragma once

#include <optional>
#include <string>

#include "core/api/call.hpp"

namespace core::api {

Outcome job_hold(Call& call);
Outcome job_release(Call& call);

/// For whoever registers or plans a job that is held.
std::optional<std::string> held_warning(const state::State& state, const model::Job& job);

}  // namespace core::api
