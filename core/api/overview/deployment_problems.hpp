// The problems of a job's deployments: failed, paused, waiting for promotion, or reverted.
#pragma once

#include <optional>

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// `deployment` is the job's latest one.
std::optional<Problem> deployment_state_problem(const model::Job& job, const model::Deployment& deployment);

/// Returns a problem if the job's current version is the result of an automatic revert. It names why the version before
/// it failed.
std::optional<Problem> revert_problem(const Call& call, const model::Job& job);

}  // namespace core::api
