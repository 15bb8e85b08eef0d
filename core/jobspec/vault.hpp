// What servers know of Vault's clusters, and what jobs with `vault` blocks get of it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/model/job.hpp"

namespace core::jobspec {

struct VaultCluster {
  /// For tasks that have none of their own; its name is made of the cluster's.
  std::optional<model::WorkloadIdentity> default_identity;
  /// Added to each token that a task logs in with, also to that of its own identity. They are not stored in jobs.
  std::map<std::string, std::string> extra_claims;
};
BOOST_DESCRIBE_STRUCT(VaultCluster, (), (default_identity, extra_claims))
using VaultClusters = std::map<std::string, VaultCluster>;

/// "vault_default": the identity that a task logs in with.
std::string vault_identity_name(const std::string& cluster);
/// Gives tasks with a vault block the identity of their cluster, where they have none.
void add_vault_identities(model::Job& job, const VaultClusters& clusters);
/// Why the job cannot be taken in; empty: it can. Then its warnings are added.
std::string refusal_by_vault(const model::Job& job, const VaultClusters& clusters, std::vector<std::string>& warnings);

}  // namespace core::jobspec
