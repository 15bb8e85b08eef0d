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
  /// The identity for tasks that do not define their own Vault identity. It is named after the cluster; see
  /// vault_identity_name().
  std::optional<model::WorkloadIdentity> default_identity;
  /// Claims added to every Vault identity token, even if the task defines the identity itself. They are not stored in
  /// jobs.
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
