// What a namespace wants the identities of its tasks to say beside the usual.
#pragma once

#include <map>
#include <string>

#include <boost/json/object.hpp>

#include "core/state/state.hpp"

namespace core::keyring {

/// The `vault` block of the task, if `identity` is one that it logs in to Vault with. Otherwise null.
const model::Vault* vault_block_for(const model::Allocation& alloc, const model::Job& job, const std::string& task,
                                    const model::WorkloadIdentity& identity);

/// The claims that the allocation's namespace requires, and those of its optional ones that `identity` names. `${...}`
/// in them stands for what job, group, task, allocation and node are ("${job.id}", "${job.meta.team}",
/// "${node.class}"). `of_servers` are added, and replace those of the same name.
boost::json::object extra_claims(const state::State& state, const model::Allocation& alloc, const model::Job& job,
                                 const std::string& task, const model::WorkloadIdentity& identity,
                                 const std::map<std::string, std::string>& of_servers = {});

}  // namespace core::keyring
