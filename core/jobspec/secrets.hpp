// The constraints that servers add to a job for its `secret` blocks.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/model/job.hpp"

namespace core::jobspec {

/// Maximum number of secret providers per job, enforced by validation. The limit is needed because every group gets one
/// constraint per provider in the job.
inline constexpr std::size_t max_secret_providers = 64;

/// Returns the secret providers that the job's tasks use, in order of first use. Returns at most max_secret_providers +
/// 1 names, which is enough to detect that the limit is exceeded.
std::vector<std::string> secret_providers(const model::Job& job);

/// Constrains the group to nodes that have the secret providers. As in Nomad, each group gets a constraint for every
/// provider in the job, unless it already has one on that attribute. The new constraints are inserted after the Vault
/// constraints. The group's first `written` constraints come from the job file.
void add_secret_constraints(model::TaskGroup& group, std::size_t written, const std::vector<std::string>& providers);

}  // namespace core::jobspec
