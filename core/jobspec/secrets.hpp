// What servers add to a job for its `secret` blocks.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/model/job.hpp"

namespace core::jobspec {

/// Each group gets a constraint for each provider of its job, so validation refuses a job with more.
inline constexpr std::size_t max_secret_providers = 64;

/// The providers that the job's tasks name, in the order in which they first occur. It stops at one past the limit.
std::vector<std::string> secret_providers(const model::Job& job);

/// Asks for nodes that have the providers. As in Nomad, each group gets the constraints for all providers of the job,
/// unless it has one of its own on the same attribute, and they follow those for Vault. The group's first `written`
/// constraints are its author's.
void add_secret_constraints(model::TaskGroup& group, std::size_t written, const std::vector<std::string>& providers);

}  // namespace core::jobspec
