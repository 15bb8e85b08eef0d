// The extra claims that a namespace adds to its workload identities.
#pragma once

#include <map>
#include <string>

#include <boost/json/object.hpp>

#include "core/state/state.hpp"

namespace core::keyring {

/// Returns the task's `vault` block if `identity` is used to log in to Vault, or else null.
const model::Vault* vault_block_for(const model::Allocation& alloc, const model::Job& job, const std::string& task,
                                    const model::WorkloadIdentity& identity);

/// Returns the namespace's required claims, plus the optional claims that `identity` selects. Job, group, task,
/// allocation and node values are interpolated ("${job.id}", "${job.meta.team}", "${node.class}"). Claims in
/// `of_servers` are added and take precedence.
boost::json::object extra_claims(const state::State& state, const model::Allocation& alloc, const model::Job& job,
                                 const std::string& task, const model::WorkloadIdentity& identity,
                                 const std::map<std::string, std::string>& of_servers = {});

}  // namespace core::keyring
