// Reverts a job to its latest stable version after a failed deployment, if its groups set auto_revert.
#pragma once

#include <memory>
#include <string>

#include "core/base/rng.hpp"
#include "core/model/deployment.hpp"
#include "core/state/state.hpp"

namespace core::server {

struct Rollback {
  std::string description;                // the deployment's status description, including the action taken
  std::shared_ptr<const model::Job> job;  // the version to register; null if there is no rollback
};
/// Chooses the job version to roll back to, if any. `wanted` is true if an affected group has auto_revert.
Rollback rollback_of(const state::State& state, const model::Deployment& deployment, std::string_view why, bool wanted,
                     WallTime now);

/// Creates the evaluation for a deployment change.
model::Evaluation evaluation_of(const model::Deployment& deployment, const model::Job& job, Now now, Rng& rng);

}  // namespace core::server
