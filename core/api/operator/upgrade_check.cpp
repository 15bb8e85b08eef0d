// /v1/operator/upgrade-check: lists the jobs and nodes that are not ready for Vault workload identities.
#include <algorithm>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/scheduler/version.hpp"

namespace core::api {
namespace {

bool lacks_vault_identity(const model::Task& task) {
  return task.vault && std::ranges::none_of(task.identities, [](const model::WorkloadIdentity& identity) {
           return identity.name.starts_with("vault_");
         });
}

/// Whether the node runs a version before 1.7, the first in which clients log in to Vault with workload identities. An
/// unknown version counts as older.
bool predates_vault_identities(const model::Node& node) {
  const auto version = node.attributes.find("nomad.version");
  if (version == node.attributes.end()) return true;
  const auto parsed = scheduler::parse_version(version->second, scheduler::VersionRules::version);
  return !parsed || parsed->segments < std::vector<std::int64_t>{1, 7};
}

}  // namespace

Outcome vault_upgrade_check(Call& call) {
  boost::json::array jobs, nodes;
  call.state().jobs("*", "", [&](const state::Ref<model::Job>& job) {
    const auto lacks = [](const model::TaskGroup& group) {
      return std::ranges::any_of(group.tasks, lacks_vault_identity);
    };
    if (std::ranges::any_of(job->task_groups, lacks))
      jobs.push_back(describe::to_tree({&job_stub_shape(false), job.get()}));
    return true;
  });
  call.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (predates_vault_identities(*node))
      nodes.push_back(describe::to_tree({&node_stub_shape(false, false), node.get()}));
    return true;
  });
  // Servers never create Vault tokens, so there are none to list.
  Answer out = written({{"JobsWithoutVaultIdentity", jobs}, {"OutdatedNodes", nodes}, {"VaultTokens", nullptr}},
                       call.state().index(), call.query.pretty());
  add_query_headers(call, call.state().index(), out);
  return out;
}

}  // namespace core::api
