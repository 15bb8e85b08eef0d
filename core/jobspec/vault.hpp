// The servers' Vault cluster settings, and how they apply to jobs with `vault` blocks.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/model/job.hpp"

namespace core::jobspec {

struct VaultCluster {
  /// Used for tasks that define no Vault identity. Its name derives from the cluster name.
  std::optional<model::WorkloadIdentity> default_identity;
  /// Added to every Vault identity token, including identities that the task defines. Not stored in jobs.
  std::map<std::string, std::string> extra_claims;
};
BOOST_DESCRIBE_STRUCT(VaultCluster, (), (default_identity, extra_claims))
using VaultClusters = std::map<std::string, VaultCluster>;

/// Returns the name of the identity for a Vault cluster, such as "vault_default".
std::string vault_identity_name(const std::string& cluster);
/// Adds the cluster's default identity to tasks that have a `vault` block but no Vault identity.
void add_vault_identities(model::Job& job, const VaultClusters& clusters);
/// Returns the reason for rejecting the job. If the job is accepted, returns "" and appends any warnings.
std::string refusal_by_vault(const model::Job& job, const VaultClusters& clusters, std::vector<std::string>& warnings);

}  // namespace core::jobspec
